import type { Comparison } from "../Comparison.ts";
import { drops, nextLedger, startCores } from "../cores.ts";
import { timeToConnect } from "../pairs.ts";
import { inEachRun, inSeconds } from "../../Row.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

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
async function play(network: RoutedNetwork, agents: Population["agents"]): Promise<Result> {
  await network.populate({
    count: 5,
    agents,
    configure: (siblings) => ({ knownPeers: agents ? [] : siblings.map(atClusterIp) }),
  });
  for (const validator of network.validators) validator.startAgent();
  await startCores(network);
  if ((await timeToConnect(network, limit)) === Infinity) throw new Error("the five never connected");
  await network.pass(20);
  await nextLedger(network);
  const lost = network.validators[network.run % network.validators.length];
  if (!lost) throw new Error("there is no validator to lose");
  await network.loseNode(lost);
  await lost.schedule();
  lost.start();
  return { time: await timeToConnect(network, limit), drops: await drops(network) };
}

export const lostNode: Comparison = {
  name: "lost-node",
  title: "a node vanishes without closing its sockets, and its pod returns on a new IP",
  play: async (repeat) => {
    const results = await Promise.all([
      repeat("agents", (network) => play(network, "auto")),
      repeat("alone", (network) => play(network, undefined)),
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
