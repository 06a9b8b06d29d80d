import { coreFaults } from "./coreFaults.ts";
import { playDegradedStart } from "./degradedStart.ts";
import { describeCores } from "./describeCores.ts";
import { drawFault } from "./drawFault.ts";
import { promptCore } from "./FaultyCore.ts";
import { findUnsettled } from "./findUnsettled.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import { fairWeather } from "../../../testkit/api/Weather.ts";
import { tryRestarts } from "./tryRestarts.ts";
import { Simulation } from "./Simulation.ts";
import { recover } from "./recover.ts";

const period = 1_000;

/** Milliseconds between two calls of a public peer. */
const callPeriod = 5 * period;

/** Milliseconds for which a loop may be late after a pause. */
const catchingUp = 100_000;

/** Periodically checks every agent against the invariants that must hold at all times. */
class Watcher {
  readonly #world: Simulation;

  constructor(world: Simulation) {
    this.#world = world;
  }

  start(): void {
    this.#world.time.after(period, () => {
      for (const { pod } of this.#world.cluster.running()) {
        const { agent } = pod;
        if (!agent?.process.active) continue;
        this.#check(agent);
        this.#world.sourceRules.check(agent, pod);
        this.#world.dropRules.check(agent, pod);
        this.#world.quorumRules.check(agent, pod, period);
      }
      if (this.#world.time.monotonic() % callPeriod === 0) this.#world.peering.callIn();
      this.start();
    });
  }

  #check({ agent, process }: SimulatedAgent): void {
    if (process.clock.stoodStill(catchingUp)) return;
    for (const heartbeat of agent.heartbeats)
      if (heartbeat.overdue() > 0)
        this.#world.rules.violated(`${process.name}: the ${heartbeat.name} loop makes no progress`);
  }
}

interface Outcome {
  readonly seed: number;
  /** One sentence per violation. */
  readonly violations: readonly string[];
  readonly trace: readonly string[];
  readonly shortened: readonly string[];
  /** SHA-256 of the trace. */
  readonly digest: string;
  readonly faults: number;
  readonly publications: number;
  /** Milliseconds of simulated time. */
  readonly duration: number;
  /** Milliseconds for which Cores lacked the quorum that they have alone, by the exemption that applied. */
  readonly exempted: Readonly<Record<string, number>>;
}

/** Milliseconds of the initial period without faults. */
const beginning = 15_000;

/** Probability that the last fault restarts all Cores with empty peer tables. */
const forgetting = 0.3;

/** Milliseconds between two faults. */
const pauses = [200, 8_000] as const;

/** One seed in so many also plays a degraded start. */
const degradedEvery = 4;

/** Simulates one fleet: a calm period, then faults, then recovery. The seed determines everything. */
export async function simulate(seed: number): Promise<Outcome> {
  const world = new Simulation(seed);
  const { random, rules, time, trace } = world;
  await world.open();
  new Watcher(world).start();
  await time.runUntil(beginning);
  const faults = await befall(world, beginning + random.integer(60_000, 180_000));
  if (random.chance(forgetting)) await world.befall(coreFaults.amnesia(world));
  await settle(world);
  await recover(world, time.monotonic() - beginning);
  for (const what of await findUnsettled(world)) rules.violated(`60 s after the last fault: ${what}`);
  if (world.peering.outside && rules.violations.length === 0) await tryRestarts(world, world.peering.outside);
  if (rules.violations.length > 0) describeCores(world);
  for (const process of world.processes()) process.kill();
  const degraded = seed % degradedEvery === 0 ? await playDegradedStart(seed) : undefined;
  if (degraded !== undefined) rules.violated(degraded);
  const { exempted } = world.quorumRules;
  const { violations, publications } = rules;
  const digest = trace.digest();
  const reported = { trace: trace.lines, shortened: violations.length > 0 ? trace.shortened() : [] };
  return {
    seed,
    violations,
    ...reported,
    digest,
    faults,
    publications,
    exempted,
    duration: time.monotonic(),
  };
}

async function befall(world: Simulation, atLeastUntil: number): Promise<number> {
  const { random, time } = world;
  let until = atLeastUntil;
  let count = 0;
  while (time.monotonic() < until) {
    await time.runUntil(Math.min(until, time.monotonic() + random.integer(...pauses)));
    const fault = drawFault(world);
    if (!fault) continue;
    count += 1;
    until = Math.max(until, time.monotonic() + (fault.needs ?? 0));
    await world.befall(fault);
  }
  return count;
}

/** Clears all faults. Changes that users made remain. */
async function settle(world: Simulation): Promise<void> {
  const { cluster, random, trace } = world;
  trace.add("world", "the faults are over");
  world.calm = true;
  cluster.refusesLists = false;
  world.peering.outside?.startAll();
  for (const start of world.starting) {
    world.starting.delete(start);
    await start();
  }
  for (const process of world.processes()) {
    process.line.weather = fairWeather;
    process.clock.resume();
  }
  for (const validator of cluster.validators) {
    const { pod } = validator;
    if (!pod) continue;
    pod.stuck = false;
    pod.coreLatency = promptCore;
    pod.core.fault = undefined;
    const isReconfigured = pod.core.script.passphrase !== undefined;
    pod.core.script = {};
    if (!pod.core.running || isReconfigured) pod.core.start();
    cluster.network.heal(pod.core);
    if (!pod.agent?.process.active) {
      pod.agent?.process.kill();
      world.startAgent(validator, pod);
    }
    world.visit(validator, pod, random.integer(0, 5_000));
  }
  world.webhooks.forEach(({ process }, index) => {
    if (!process.active) process.kill();
    world.startWebhook(index);
  });
}
