import { namespaces } from "../../MemoryCluster.ts";
import { atLeast, atMost, inSeconds, type BoundedRow } from "../../Row.ts";
import type { Comparison } from "../Comparison.ts";
import { largestComponent, rankLosses } from "../components.ts";
import { agentIsUp, ledgers, nextLedger } from "../cores.ts";
import { gapRow, withLedgerGap } from "../ledgerGaps.ts";
import { countPairs, seeAll } from "../pairs.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

/**
 * Private networks whose quorum set has one more member, which is suspended. All Cores have the default limits and the
 * default threshold. Core alone has the others in KNOWN_PEERS.
 */

const thresholdPercent = 67;

const partitionSeconds = 20;

const joinSeconds = 10;

const limitSeconds = 40;

/** Between the creation of two validators. */
const apartSeconds = 3;

/** Until the API shows that a node is lost: the default node-monitor-grace-period. */
const unnoticedSeconds = 50;

function withSuspended(count: number, agents: Population["agents"]): Population {
  return {
    count,
    agents,
    hasSuspended: true,
    configure: (siblings) => ({ thresholdPercent, knownPeers: agents ? [] : siblings.map(atClusterIp) }),
  };
}

/** The first `waiting` Cores run with `--wait-for-consensus`. Resolves when the partition ends. */
async function startApart(network: RoutedNetwork, agents: Population["agents"], waiting = 0): Promise<void> {
  const half = 5;
  await network.populate({
    ...withSuspended(2 * half, agents),
    namespaceOf: (index) => (index < half ? namespaces.own : namespaces.neighbors),
  });
  const { validators } = network;
  await network.partition(validators.slice(0, half), validators.slice(half), async () => {
    for (const [index, validator] of validators.entries()) {
      await validator.core.reconfigure({ waitsForConsensus: index < waiting });
      validator.start();
      await network.pass(0.5);
    }
    for (const validator of validators) await agentIsUp(network, validator);
    await network.pass(partitionSeconds);
    if (largestComponent(await seeAll(network)) > half) throw new Error("the partition does not hold");
  });
}

interface Joined {
  /** From the end of the partition until all validators are in one component. */
  readonly seconds: number;
}

async function timeToJoin(network: RoutedNetwork): Promise<Joined> {
  const isJoined = async (): Promise<boolean> =>
    largestComponent(await seeAll(network)) === network.validators.length;
  return { seconds: await network.time("one component", limitSeconds, isJoined) };
}

async function joinAndAgree(
  network: RoutedNetwork,
  agents: Population["agents"],
): Promise<Joined & { readonly gapSeconds: number }> {
  await startApart(network, agents);
  const allAgree = async (): Promise<boolean> => Math.min(...(await ledgers(network.validators))) > 1;
  const [joined, gapSeconds] = await Promise.all([
    timeToJoin(network),
    network.time("all have closed a ledger", limitSeconds, allAgree),
  ]);
  return { ...joined, gapSeconds };
}

/** A waiting Core shows no quorum set and does not vote, so these networks close no ledger. */
async function joinWaiting(network: RoutedNetwork, waiting: number): Promise<Joined> {
  await startApart(network, "auto", waiting);
  return timeToJoin(network);
}

function joinRow(measured: string, agents: readonly Joined[], alone?: readonly Joined[]): BoundedRow {
  const times = (runs: readonly Joined[]): readonly number[] => runs.map(({ seconds }) => seconds);
  return {
    measured,
    agents: inSeconds(times(agents), limitSeconds),
    ...(alone && { alone: inSeconds(times(alone), limitSeconds) }),
    bound: atMost(times(agents), joinSeconds, " s"),
  };
}

export const twoHalves: Comparison = {
  name: "two-halves",
  title: `ten validators in two namespaces can't reach each other for ${partitionSeconds} s; an eleventh is suspended`,
  play: async (repeat) => {
    const [agents, alone, halfWaiting, allWaiting] = await Promise.all([
      repeat("agents", (network) => joinAndAgree(network, "auto"), 5),
      repeat("alone", (network) => joinAndAgree(network, undefined), 5),
      repeat("half-waiting", (network) => joinWaiting(network, 5), 5),
      repeat("all-waiting", (network) => joinWaiting(network, 10), 5),
    ]);
    return [
      joinRow("one component after the partition", agents, alone),
      gapRow("first ledger after the partition", agents, alone, limitSeconds),
      joinRow("one component, one half with --wait-for-consensus", halfWaiting),
      joinRow("one component, both halves with --wait-for-consensus", allWaiting),
    ];
  },
};

interface Ring {
  readonly pairs: number;
  /** The choices of three validators without which the others are no connected quorum. */
  readonly fatalLosses: number;
  readonly gapSeconds: number;
}

/**
 * The quorum is 9 of 13, so it needs all that remain. Core draws the leaders of its nomination from the absent members
 * too, and round N times out after N seconds (HerderSCPDriver::computeTimeout, v27.1.0). Four such rounds make a gap of
 * just over 15 s, on either side.
 */
async function loseThree(network: RoutedNetwork, agents: Population["agents"]): Promise<Ring> {
  await network.populate({ ...withSuspended(12, agents), unreported: true });
  for (const validator of network.validators) {
    await validator.report();
    validator.start();
    await network.pass(apartSeconds);
  }
  for (const validator of network.validators) await agentIsUp(network, validator);
  await network.pass(joinSeconds);
  await nextLedger(network);
  const pairs = await countPairs(network);
  const losses = rankLosses(await seeAll(network), 3);
  const lost = network.validators.filter(({ name }) => losses[0]?.names.includes(name));
  const remaining = network.validators.filter((validator) => !lost.includes(validator));
  network.note(`${lost.map(({ name }) => name).join(", ")} vanish`);
  return withLedgerGap(remaining, async () => {
    await Promise.all(lost.map((validator) => network.loseNode(validator)));
    await network.pass(unnoticedSeconds);
    for (const validator of lost) await validator.reportGone();
    await nextLedger(network, remaining);
    await nextLedger(network, remaining);
    return { pairs, fatalLosses: losses.filter(({ largest }) => largest < remaining.length).length };
  });
}

/** The Cores are quiet until nine run, which misleads the scheduler. This holds the next network back for 70 s. */
const ringWeight = 28;

export const thinRing: Comparison = {
  name: "thin-ring",
  title:
    "twelve validators are created one by one, a thirteenth is suspended, and the three worst placed vanish",
  play: async (repeat) => {
    const [agents, alone] = await Promise.all([
      repeat("agents", (network) => loseThree(network, "auto"), ringWeight),
      repeat("alone", (network) => loseThree(network, undefined), ringWeight),
    ]);
    const pairs = agents.map((run) => run.pairs);
    const fatalLosses = agents.map((run) => run.fatalLosses);
    return [
      {
        measured: "connected pairs, of 66",
        agents: pairs.join(", "),
        alone: alone.map((run) => run.pairs).join(", "),
        bound: atLeast(pairs, 60),
      },
      {
        measured: "choices of three, of 220, that leave no connected quorum",
        agents: fatalLosses.join(", "),
        alone: alone.map((run) => run.fatalLosses).join(", "),
        bound: atMost(fatalLosses, 0),
      },
      gapRow("longest gap between ledgers after three vanish", agents, alone),
    ];
  },
};
