import type { Comparison } from "../Comparison.ts";
import { agentDelaySeconds, drops, fewestPublicPeers, nextLedger, slotsFill, startCores } from "../cores.ts";
import { gapRow, withLedgerGap } from "../ledgerGaps.ts";
import { paymentRow, Payments } from "../Payments.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";
import { countPairs, timeToConnect } from "../pairs.ts";
import { atLeast, atMost, inSeconds } from "../../Row.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

/** Seconds. */
const [coreDelay, connectedWithin, limit] = [100, 15, 30];

/** These networks idle until their Cores start, so the scheduler can't see their load in time. */
const weight = 14;

interface Start {
  /** From the start of Core until all pairs are connected. */
  readonly seconds: number;
  /** Connected pairs, 30 s after the start. */
  readonly pairs: number;
}

interface Result {
  /** Of all three Cores, and then of each that restarts. */
  readonly starts: readonly Start[];
  /** Of the validator that keeps running. */
  readonly gapSeconds: number;
  readonly paymentRate: number;
  readonly publicPeers: number;
  readonly drops: readonly number[];
}

async function watchStart(network: RoutedNetwork): Promise<Start> {
  const [seconds] = await Promise.all([timeToConnect(network, limit), network.pass(limit)]);
  return { seconds, pairs: await countPairs(network) };
}

/** Public peers take the slots that the old pod had at the others. Nothing runs in the new pod yet. */
async function replacePod(network: RoutedNetwork, validator: ValidatorPod, slots: number): Promise<void> {
  await nextLedger(network);
  await validator.delete();
  await validator.schedule();
  await slotsFill(
    network,
    slots,
    network.validators.filter((other) => other !== validator),
  );
}

async function startCoreFirst(network: RoutedNetwork, validator: ValidatorPod): Promise<Start> {
  validator.startCore();
  const started = network.pass(agentDelaySeconds).then(() => validator.startAgent());
  const [start] = await Promise.all([watchStart(network), started]);
  return start;
}

/** The delay lets every backoff grow, those of the agents and those of the other Cores. */
async function startAgentsFirst(network: RoutedNetwork, validators: readonly ValidatorPod[]): Promise<Start> {
  for (const validator of validators) validator.startAgent();
  await network.pass(coreDelay);
  await startCores(network, validators);
  return watchStart(network);
}

/** Core alone has its siblings in KNOWN_PEERS. With agents it knows only public peers. */
async function play(network: RoutedNetwork, slots: number, agents: Population["agents"]): Promise<Result> {
  await network.populate({
    count: 3,
    agents,
    publicPeers: slots + 2,
    relays: 3,
    configure: (siblings) => ({ outboundSlots: slots, knownPeers: agents ? [] : siblings.map(atClusterIp) }),
  });
  const caller = await network.startCaller();
  const [steady, early, late] = network.validators;
  if (!steady || !early || !late) throw new Error("there are no three validators");
  const starts = [await startAgentsFirst(network, network.validators)];
  const payments = await Payments.start(network, [caller.core, ...network.relays], steady.core);
  return withLedgerGap([steady], async () => {
    await replacePod(network, early, slots);
    starts.push(await startCoreFirst(network, early));
    await replacePod(network, late, slots);
    starts.push(await startAgentsFirst(network, [late]));
    await slotsFill(network, slots);
    return {
      starts,
      paymentRate: await payments.rate(),
      publicPeers: await fewestPublicPeers(network),
      drops: await drops(network),
    };
  });
}

const slowest = (results: readonly Result[]): readonly number[] =>
  results.map(({ starts }) => Math.max(...starts.map(({ seconds }) => seconds)));

const fewestPairs = (results: readonly Result[]): readonly number[] =>
  results.map(({ starts }) => Math.min(...starts.map(({ pairs }) => pairs)));

const kept = (results: readonly Result[]): readonly number[] => results.map(({ publicPeers }) => publicPeers);

export function fullSlots(slots: number): Comparison {
  return {
    name: `full-slots-${slots}`,
    title: `public peers fill ${slots} outbound slots and bring payments; one Core restarts before its agent, one ${coreDelay} s after`,
    play: async (repeat) => {
      const [agents, alone] = await Promise.all([
        repeat("agents", (network) => play(network, slots, "auto"), weight),
        repeat("alone", (network) => play(network, slots, undefined), weight),
      ]);
      const mostDrops = agents.map((run) => Math.max(...run.drops));
      return [
        {
          measured: "3 of 3 pairs after the slowest of three starts",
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
          agents: mostDrops.join(", "),
          // One for each connection that a validator needs: two at each of its starts, and one at a sibling's restart.
          bound: atMost(mostDrops, 5),
        },
        gapRow("longest gap between ledgers", agents, alone),
        paymentRow("payments a second", agents, alone),
      ];
    },
  };
}
