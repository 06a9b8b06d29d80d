import type { Validator } from "./Validator.ts";
import type { Simulation } from "./Simulation.ts";
import type { Fault } from "./Fault.ts";

/** Milliseconds that a pod's successor takes to start. */
const slowestStart = 10_000;

function pick(world: Simulation, which: (validator: Validator) => boolean): Validator | undefined {
  const found = world.cluster.validators.filter(which);
  return found.length > 0 ? world.random.pick(found) : undefined;
}

function isThere(world: Simulation, validator: Validator): boolean {
  return world.cluster.validators.includes(validator);
}

/** Starts the validator's next pod after a while, or when the faults end. */
function replacePod(world: Simulation, validator: Validator): void {
  const start = async (): Promise<void> => {
    const wanted = isThere(world, validator) && !validator.suspended && !validator.pod;
    if (wanted) await world.cluster.startPod(validator);
  };
  world.starting.add(start);
  world.time.after(world.random.integer(500, slowestStart), () => {
    if (world.starting.delete(start)) void start();
  });
}

/** Changes that users make to StellarNodes and pods. */
export const validatorChanges = {
  create: (world: Simulation): Fault => ({
    what: "a StellarNode is created",
    begin: async () => world.createValidator(),
  }),

  delete: (world: Simulation): Fault | undefined => {
    const validator = pick(world, () => true);
    return (
      validator && {
        what: `${validator.name} is deleted`,
        begin: () => world.cluster.delete(validator),
      }
    );
  },

  suspend: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ pod }) => pod !== undefined);
    return (
      validator && { what: `${validator.name} is suspended`, begin: () => world.cluster.suspend(validator) }
    );
  },

  resume: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ suspended }) => suspended);
    return validator && { what: `${validator.name} goes on`, begin: () => world.cluster.resume(validator) };
  },

  move: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ pod }) => pod !== undefined);
    const network = world.random.pick(world.networks(validator?.bare));
    if (!validator || validator.network === network) return undefined;
    return {
      what: `${validator.name} moves to ${network.name}`,
      begin: () => world.cluster.move(validator, network),
    };
  },

  /** Suspends nearly all validators at once, as a human error or an operator bug might. */
  collapse: (world: Simulation): Fault => {
    const gone: Validator[] = [];
    return {
      what: "most validators are suspended at once",
      begin: async () => {
        for (const { validator } of world.cluster.running())
          if (world.random.chance(0.85)) {
            gone.push(validator);
            await world.cluster.suspend(validator);
          }
      },
      end: async () => {
        if (world.calm) return;
        for (const validator of gone)
          if (isThere(world, validator) && validator.suspended) await world.cluster.resume(validator);
      },
    };
  },

  /** Recreates the pod with a new address. */
  restart: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ pod }) => pod !== undefined);
    if (!validator) return undefined;
    return {
      what: `the pod of ${validator.name} is recreated`,
      begin: async () => {
        await world.cluster.stopPod(validator);
        replacePod(world, validator);
      },
    };
  },

  /** A node loses power. Its pod comes back elsewhere while the other Cores still hold their sockets. */
  vanish: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ pod }) => pod !== undefined);
    const pod = validator?.pod;
    if (!validator || !pod) return undefined;
    return {
      what: `the node of ${validator.name} vanishes`,
      begin: async () => {
        world.cluster.vanish(pod);
        await world.cluster.stopPod(validator);
        replacePod(world, validator);
      },
    };
  },

  /** The API forgets a pod whose Core keeps running, so two live Cores have one node id. */
  forceDelete: (world: Simulation): Fault | undefined => {
    const validator = pick(world, ({ pod }) => pod !== undefined);
    const core = validator?.pod?.core;
    if (!validator || !core) return undefined;
    const end = async (): Promise<void> => {
      core.stop();
      world.cluster.network.remove(core);
    };
    return {
      what: `the pod of ${validator.name} is deleted by force, and its Core runs on`,
      begin: async () => {
        validator.pod?.agent?.process.kill();
        await world.cluster.stopPod(validator, true);
        world.starting.add(end);
        replacePod(world, validator);
      },
      end: () => (world.starting.delete(end) ? end() : undefined),
    };
  },

  /** Installs the operator's CRD, or deletes it and leaves the pods running. */
  crd: (world: Simulation): Fault | undefined => {
    const { cluster, random, time } = world;
    if (world.source !== "auto") return undefined;
    const install = (): void => {
      cluster.hasNodes = true;
      cluster.crd.serve(true);
    };
    const remove = async (): Promise<void> => {
      await cluster.orphanPods();
      // Slow watches close before they have delivered the deletions.
      time.after(random.integer(0, 200), () => cluster.crd.serve(cluster.hasNodes));
    };
    return cluster.hasNodes
      ? { what: "the StellarNode CRD is deleted", begin: remove }
      : { what: "the StellarNode CRD is installed", begin: install };
  },
};
