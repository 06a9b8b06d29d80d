import type { SimulatedProcess } from "./SimulatedProcess.ts";
import { storedFaults } from "./storedFaults.ts";
import { validatorChanges } from "./validatorChanges.ts";
import { drawFoulWeather, fairWeather, type Weather } from "../../../testkit/api/Weather.ts";
import { faultOfPod, type Simulation } from "./Simulation.ts";
import type { Fault } from "./Fault.ts";

const hour = 3_600_000;

/** Draws a fault for a running process; undefined if no process is running. */
function faultOfProcess(draw: (world: Simulation, process: SimulatedProcess) => Fault) {
  return (world: Simulation): Fault | undefined => {
    const processes = world.processes();
    return processes.length > 0 ? draw(world, world.random.pick(processes)) : undefined;
  };
}

function restartLater(world: Simulation, process: SimulatedProcess): void {
  world.time.after(world.random.integer(500, 20_000), () => restart(world, process));
}

function restart(world: Simulation, process: SimulatedProcess): void {
  if (process.alive) process.kill();
  const index = world.webhooks.findIndex((webhook) => webhook.process === process);
  if (index >= 0) world.startWebhook(index);
  for (const { validator, pod } of world.cluster.running())
    if (pod.agent?.process === process) world.startAgent(validator, pod);
}

/** Faults that affect processes and their connections to the API server. */
export const processFaults = {
  weather: faultOfProcess((world, process) => {
    const weather = drawFoulWeather(world.random);
    return {
      what: `foul weather for ${process.name}: ${JSON.stringify(weather)}`,
      begin: () => void (process.line.weather = weather),
      end: () => void (process.line.weather = fairWeather),
    };
  }),

  outage: (world: Simulation): Fault => {
    const lines = world.processes().map(({ line }) => line);
    const weather = drawFoulWeather(world.random);
    return {
      what: `foul weather for all: ${JSON.stringify(weather)}`,
      begin: () => lines.forEach((line) => (line.weather = weather)),
      end: () => lines.forEach((line) => (line.weather = fairWeather)),
    };
  },

  /**
   * All agents lose read access to one resource for longer than a view is valid. Everything else works. A pod moves
   * at the start. At the end the list is edited, which may prompt the leader to publish its stale view.
   */
  resourceOutage: (world: Simulation): Fault => {
    const { random, time } = world;
    const lines = world.agents().map(({ process }) => process.line);
    const only = random.pick(["StellarNode", "EndpointSlice"]);
    const weather: Weather = { ...fairWeather, partition: random.pick(["refused", "hung"]), only };
    let isFailing = true;
    const meanwhile = (milliseconds: number, draw: (world: Simulation) => Fault | undefined): void =>
      void time.after(milliseconds, () => {
        if (isFailing && !world.calm) void world.befall(draw(world));
      });
    return {
      what: `no agent can read ${only} objects: ${weather.partition}`,
      begin: () => {
        lines.forEach((line) => (line.weather = weather));
        meanwhile(random.integer(1_000, 10_000), validatorChanges.restart);
        meanwhile(random.integer(112_000, 150_000), storedFaults.list);
      },
      longest: 300_000,
      needs: 151_000,
      end: () => {
        isFailing = false;
        lines.forEach((line) => (line.weather = fairWeather));
      },
    };
  },

  expiry: (world: Simulation): Fault => ({
    what: "the API server forgets its history",
    begin: () => world.cluster.api.expire(),
  }),

  pause: faultOfProcess((_world, process) => ({
    what: `${process.name} stands still`,
    begin: () => process.clock.pause(),
    end: () => process.clock.resume(),
  })),

  kill: faultOfProcess((world, process) => ({
    what: `${process.name} is killed`,
    begin: () => {
      process.kill();
      restartLater(world, process);
    },
  })),

  /** Kills all agents at once, as a bad agent update would. */
  fleet: (world: Simulation): Fault => ({
    what: "all agents are killed",
    begin: () => {
      for (const { process } of world.agents()) {
        process.kill();
        restartLater(world, process);
      }
    },
  }),

  /** Reboots a node: the agent and Core stop together and restart independently. */
  reboot: (world: Simulation): Fault | undefined => {
    const running = world.cluster.running();
    if (running.length === 0) return undefined;
    const { pod, validator } = world.random.pick(running);
    return {
      what: `the node of ${validator.name} restarts`,
      begin: () => {
        pod.agent?.process.kill();
        if (pod.core.running) pod.core.stop();
        world.time.after(world.random.integer(500, 20_000), () => {
          if (validator.pod === pod && !pod.core.running) pod.core.start();
          world.startAgent(validator, pod);
        });
      },
    };
  },

  terminate: faultOfProcess((world, process) => ({
    what: `${process.name} is asked to end`,
    begin: () => {
      process.terminate();
      world.time.after(15_000, () => restart(world, process));
    },
  })),

  wallClock: faultOfProcess((world, process) => {
    const offset = world.random.integer(-hour, hour);
    return {
      what: `the wall clock of ${process.name} is now ${offset} ms off`,
      begin: () => void (process.clock.wallOffset = offset),
    };
  }),

  stuckMount: faultOfPod((_world, pod, name) => ({
    what: `the kubelet of ${name} brings nothing`,
    begin: () => void (pod.stuck = true),
    end: () => void (pod.stuck = false),
  })),

  /** Cuts an agent off from both the API server and updates to its mounted files. */
  cutOff: faultOfPod((world, pod, name) => {
    const line = pod.agent?.process.line;
    const partition = world.random.pick(["refused", "hung"] as const);
    const set = (stuck: boolean, weather: Weather): void => {
      pod.stuck = stuck;
      if (line) line.weather = weather;
    };
    return {
      what: `${name} is cut off from everything: ${partition}`,
      begin: () => set(true, { ...fairWeather, partition }),
      end: () => set(false, fairWeather),
    };
  }),
};
