import type { Comparison } from "../Comparison.ts";
import { drops, nextLedger, startCores } from "../cores.ts";
import { timeToConnect } from "../pairs.ts";
import { inEachRun, inSeconds } from "../Row.ts";
import { atClusterIp, type Fleet, type World } from "../World.ts";

/** Seconds. */
const limit = 300;

const timesSooner = 10;

interface Result {
  /** Seconds from the start of the new pod until it is connected to all others. */
  readonly time: number;
  readonly drops: readonly number[];
}

/**
 * Each run loses another validator, so dead sockets of both directions occur. Its pod returns at once. A dead socket
 * times out only once Core has stopped writing to it (Peer::recurrentTimerExpired, v27.1.0). Five validators send enough
 * to get there in about a minute; three would take twice as long, which would flatter the agents.
 */
async function play(world: World, agents: Fleet["agents"]): Promise<Result> {
  await world.populate({
    count: 5,
    agents,
    configure: (siblings) => ({ knownPeers: agents ? [] : siblings.map(atClusterIp) }),
  });
  for (const validator of world.validators) validator.startAgent();
  await startCores(world);
  if ((await timeToConnect(world, limit)) === Infinity) throw new Error("the five never connected");
  await world.pass(20);
  await nextLedger(world);
  const lost = world.validators[world.run % world.validators.length];
  if (!lost) throw new Error("there is no validator to lose");
  await lost.vanish();
  await lost.schedule();
  lost.start();
  return { time: await timeToConnect(world, limit), drops: await drops(world) };
}

export const lostNode: Comparison = {
  name: "lost-node",
  title: "a node vanishes without closing its sockets, and its pod returns on a new IP",
  play: async (repeat) => {
    const results = await Promise.all([
      repeat("agents", (world) => play(world, "auto")),
      repeat("alone", (world) => play(world, undefined)),
    ]);
    const [agents = [], alone = []] = results.map((side) => side.map(({ time }) => time));
    const held = inEachRun(agents, alone, (ours, theirs) => ours * timesSooner <= Math.min(theirs, limit));
    return [
      {
        measured: "connected to all four others",
        agents: inSeconds(agents, limit),
        alone: inSeconds(alone, limit),
        bound: { text: `${timesSooner} times sooner`, held },
      },
    ];
  },
};
