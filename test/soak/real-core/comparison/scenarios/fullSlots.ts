import type { Comparison } from "../Comparison.ts";
import { drops, fewestPublicPeers, slotsFill, startCores } from "../cores.ts";
import { countPairs, timeToConnect } from "../pairs.ts";
import { atLeast, atMost, inSeconds } from "../../Row.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

/** Seconds. */
const [coreDelay, connectedWithin, limit] = [100, 15, 30];

interface Result {
  /** Seconds until all pairs are connected: after the start of all three Cores, then after each restart. */
  readonly times: readonly number[];
  /** Connected pairs, 30 s after each of these starts. */
  readonly pairs: readonly number[];
  readonly publicPeers: number;
  readonly drops: readonly number[];
}

/** Core alone has its siblings in KNOWN_PEERS. With agents it knows only public peers. */
async function play(network: RoutedNetwork, slots: number, agents: Population["agents"]): Promise<Result> {
  await network.populate({
    count: 3,
    agents,
    publicPeers: slots + 2,
    configure: (siblings) => ({ outboundSlots: slots, knownPeers: agents ? [] : siblings.map(atClusterIp) }),
  });
  await network.startCaller();
  const { validators } = network;
  const [times, pairs]: [number[], number[]] = [[], []];
  for (const starting of [validators, ...validators.map((validator) => [validator])]) {
    for (const validator of starting) {
      if (starting !== validators) {
        await validator.delete();
        await validator.schedule();
      }
      validator.startAgent();
    }
    await network.pass(coreDelay);
    await slotsFill(
      network,
      slots,
      validators.filter((validator) => !starting.includes(validator)),
    );
    await startCores(network, starting);
    const [time] = await Promise.all([timeToConnect(network, limit), network.pass(limit)]);
    times.push(time);
    pairs.push(await countPairs(network));
  }
  await slotsFill(network, slots);
  return { times, pairs, publicPeers: await fewestPublicPeers(network), drops: await drops(network) };
}

const slowest = (results: readonly Result[]): readonly number[] =>
  results.map(({ times }) => Math.max(...times));

const fewestPairs = (results: readonly Result[]): readonly number[] =>
  results.map(({ pairs }) => Math.min(...pairs));

const kept = (results: readonly Result[]): readonly number[] => results.map(({ publicPeers }) => publicPeers);

export function fullSlots(slots: number): Comparison {
  return {
    name: `full-slots-${slots}`,
    title: `public peers fill ${slots} outbound slots; three validators restart in turn, each Core ${coreDelay} s after its agent`,
    play: async (repeat) => {
      const [agents, alone] = await Promise.all([
        repeat("agents", (network) => play(network, slots, "auto")),
        repeat("alone", (network) => play(network, slots, undefined)),
      ]);
      return [
        {
          measured: "3 of 3 pairs after the slowest of four starts",
          agents: inSeconds(slowest(agents), limit),
          alone: inSeconds(slowest(alone), limit),
          bound: atMost(slowest(agents), connectedWithin, " s"),
        },
        {
          measured: `fewest pairs ${limit} s after a start`,
          agents: fewestPairs(agents).join(", "),
          alone: fewestPairs(alone).join(", "),
          bound: atLeast(fewestPairs(agents), 3),
        },
        {
          measured: "fewest outbound public peers at the end",
          agents: kept(agents).join(", "),
          alone: kept(alone).join(", "),
          bound: atLeast(kept(agents), Math.floor(slots / 2)),
        },
        {
          measured: "most drops by one Core",
          agents: agents.map((run) => Math.max(...run.drops)).join(", "),
        },
      ];
    },
  };
}
