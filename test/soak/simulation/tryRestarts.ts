import type { OutsideQuorum } from "./OutsideQuorum.ts";
import type { Simulation } from "./Simulation.ts";

/** Milliseconds after a restart for which the fleet is watched: at least, and while a Core lacks its quorum. */
const watched = { least: 15_000, most: 70_000 };

/** Replaces the pod of a validator that needs the outside. Its agent is waiting when its Core starts. */
async function replacePod({ cluster, random, time, trace }: Simulation): Promise<void> {
  const candidates = cluster.running().filter(({ pod }) => pod.core.options.quorumSet);
  if (candidates.length === 0) return;
  const { validator } = random.pick(candidates);
  trace.add("world", `the pod of ${validator.name} is recreated, and its Core starts late`);
  await cluster.stopPod(validator);
  await cluster.startPod(validator);
  const core = validator.pod?.core;
  core?.stop();
  await time.runUntil(time.monotonic() + random.integer(4_000, 20_000));
  core?.start();
}

async function watch({ cluster, time }: Simulation): Promise<void> {
  const { network } = cluster;
  const end = time.monotonic() + watched.most;
  const isBehind = (): boolean =>
    cluster
      .running()
      .some(({ pod: { core } }) => network.hearsQuorumAlone(core) && !network.hearsQuorum(core));
  await time.runUntil(time.monotonic() + watched.least);
  while (time.monotonic() < end && isBehind()) await time.runUntil(time.monotonic() + 1_000);
}

/** Restarts a validator and the way to its quorum in a calm fleet, where no further fault can end a stall by chance. */
export async function tryRestarts(world: Simulation, outside: OutsideQuorum): Promise<void> {
  await replacePod(world);
  await watch(world);
  await world.befall(outside.restart(outside.path, 200));
  await watch(world);
}
