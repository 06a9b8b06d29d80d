import { makeCoreIdentity } from "../../../../../testkit/core/real/coreConfiguration.ts";
import { type Comparison, laterSeconds } from "../Comparison.ts";
import { agentDelaySeconds, agentIsUp, nextLedger, startCores } from "../cores.ts";
import { gapRow, withLedgerGap } from "../ledgerGaps.ts";
import type { Outsider } from "../Outsider.ts";
import { inEachRun, inSeconds, type BoundedRow } from "../../Row.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";
import type { RealCore } from "../../../../../testkit/core/real/RealCore.ts";

/**
 * Scenarios in which Core must dial for itself: its quorum set needs a validator outside the cluster, which is in
 * KNOWN_PEERS and never calls. All Cores have the default limits.
 */

const limitSeconds = 30;

/** The ledgers are watched for at least this long. */
const watchSeconds = 20;

/** Core does not dial an address for up to 10 s after it has connected to it (computeBackoff, v27.1.0). */
const settleSeconds = 15;

/** An agent that already waits for its Core wins the race for Core's slots. */
const headStartSeconds = 3;

/**
 * From the start of Core until other agents learn of the new pod, which is after Core's first tick. Otherwise, chance
 * decides whether one of them calls first, and a single inbound peer lifts Core's limit of three.
 */
const reportSeconds = 3;

interface Result {
  /** Until Core is connected to the outsider again. */
  readonly seconds: number;
  readonly gapSeconds: number;
}

/** Which container of a restarted pod starts first. */
type First = "agent" | "core";

interface Neighborhood {
  readonly count: number;
  readonly agents: Population["agents"];
  /** The outsider has a private address, which Core tells nobody. */
  readonly isPrivate?: boolean;
  /** By default, the agent. */
  readonly first?: First;
}

interface QuorumPair {
  readonly validator: ValidatorPod;
  readonly outsider: Outsider;
}

async function areConnected(one: RealCore, other: RealCore): Promise<boolean> {
  return (await Promise.all([one.hasPeer(other), other.hasPeer(one)])).every(Boolean);
}

/** Nothing runs yet. Core alone has its siblings in KNOWN_PEERS. Each run picks another validator. */
async function prepare(
  network: RoutedNetwork,
  count: number,
  agents: Population["agents"],
  isPrivate = false,
): Promise<QuorumPair> {
  const outside = makeCoreIdentity("outsider");
  const outsider = await network.addOutsider(outside, { isPrivate });
  await network.populate({
    count,
    agents,
    configure: (siblings) => ({
      outside,
      knownPeers: [outsider.address, ...(agents ? [] : siblings.map(atClusterIp))],
    }),
  });
  const validator = network.validators[network.run % count];
  if (!validator) throw new Error("there is no validator");
  return { validator, outsider };
}

/** The validator reaches its quorum first. Its agent starts before those of the neighbors, so that it does the dialing. */
async function startBesideNeighbors(
  network: RoutedNetwork,
  { agents, count, isPrivate }: Neighborhood,
): Promise<QuorumPair> {
  const { outsider, validator } = await prepare(network, 1, agents, isPrivate);
  const neighbors = await network.addNeighbors(count);
  outsider.start();
  await startCores(network, [validator, ...neighbors]);
  await nextLedger(network);
  validator.startAgent();
  await network.pass(5);
  for (const neighbor of neighbors) neighbor.startAgent();
  if (count > 0) await nextLedger(network, neighbors);
  await network.pass(settleSeconds);
  return { validator, outsider };
}

async function timeToQuorum(
  network: RoutedNetwork,
  { outsider, validator }: QuorumPair,
): Promise<Pick<Result, "seconds">> {
  const [seconds] = await Promise.all([
    network.time(`${validator.name} has the outsider`, limitSeconds, () =>
      areConnected(validator.core, outsider.core),
    ),
    network.pass(watchSeconds),
  ]);
  return { seconds };
}

async function giveAgentHeadStart(network: RoutedNetwork, validator: ValidatorPod): Promise<void> {
  const startedAt = performance.now();
  validator.startAgent();
  await network.pass(headStartSeconds);
  await agentIsUp(network, validator, startedAt);
}

/** The pod stops just after a ledger. The time counts from the start of its Core. */
async function restartValidator(network: RoutedNetwork, pair: QuorumPair, first: First): Promise<Result> {
  const { validator } = pair;
  await nextLedger(network);
  return withLedgerGap(network.validators, async () => {
    await validator.delete();
    await validator.scheduleUnreported();
    // Core is down equally long in both orders, so that their gaps compare.
    await (first === "agent" ? giveAgentHeadStart(network, validator) : network.pass(headStartSeconds));
    validator.startCore();
    network.note(`the Core of ${validator.name} starts`);
    const reported = network.pass(reportSeconds).then(() => validator.report());
    const started =
      first === "core" ? network.pass(agentDelaySeconds).then(() => validator.startAgent()) : undefined;
    const [result] = await Promise.all([timeToQuorum(network, pair), reported, started]);
    return result;
  });
}

/**
 * The worse of two restarts. In the first, Core dials the validators that have called it, and from then on picks among
 * them as it does among KNOWN_PEERS (Peer::updatePeerRecordAfterEcho, v27.1.0).
 */
async function restartValidatorTwice(
  network: RoutedNetwork,
  pair: QuorumPair,
  first: First = "agent",
): Promise<Result> {
  const once = await restartValidator(network, pair, first);
  if (once.seconds === Infinity) return once;
  const again = await restartValidator(network, pair, first);
  return {
    seconds: Math.max(once.seconds, again.seconds),
    gapSeconds: Math.max(once.gapSeconds, again.gapSeconds),
  };
}

/** The outsider stops just after a ledger. The time counts from when the validator's Core has lost the connection. */
async function restartOutsider(network: RoutedNetwork, pair: QuorumPair): Promise<Result> {
  const { outsider, validator } = pair;
  await nextLedger(network);
  return withLedgerGap(network.validators, async () => {
    await outsider.restart();
    await network.until(
      "the old connection has closed",
      async () => !(await validator.core.hasPeer(outsider.core)) || outsider.core.hasPeer(validator.core),
    );
    return timeToQuorum(network, pair);
  });
}

function compare(where: string, agents: readonly Result[], alone: readonly Result[]): readonly BoundedRow[] {
  const [ours = [], theirs = []] = [agents, alone].map((side) => side.map(({ seconds }) => seconds));
  const held = inEachRun(ours, theirs, (own, cores) => own <= cores + laterSeconds);
  return [
    {
      measured: `connected to the outsider${where}`,
      agents: inSeconds(ours, limitSeconds),
      alone: inSeconds(theirs, limitSeconds),
      bound: { text: `at most ${laterSeconds} s later`, held },
    },
    gapRow(`longest gap between ledgers${where}`, agents, alone),
  ];
}

/** Core alone plays without neighbors: it could not learn of them, because Cores don't share private addresses. */
function withNeighbors(
  restart: (network: RoutedNetwork, pair: QuorumPair, first?: First) => Promise<Result>,
  neighborhoods: readonly Neighborhood[],
): Comparison["play"] {
  return async (repeat) => {
    const play = (side: string, neighborhood: Neighborhood): Promise<readonly Result[]> =>
      repeat(
        side,
        async (network) =>
          restart(network, await startBesideNeighbors(network, neighborhood), neighborhood.first),
        1 + Math.floor(neighborhood.count / 3),
      );
    const alone = play("alone", { count: 0, agents: undefined });
    const rows = neighborhoods.map(async (neighborhood) => {
      const { agents, count, first, isPrivate } = neighborhood;
      const traits = [...(isPrivate ? ["private"] : []), ...(first ? [`${first}-first`] : [])];
      const sides = await Promise.all([play([agents, count, ...traits].join("-"), neighborhood), alone]);
      return compare([`, ${count} neighbors`, `dropPeers ${agents}`, ...traits].join(", "), ...sides);
    });
    return (await Promise.all(rows)).flat();
  };
}

export const besideNeighbors: Comparison = {
  name: "neighbors",
  title:
    "a validator with an outside quorum restarts twice beside 3 or 8 validators of another namespace and quorum",
  play: withNeighbors(restartValidatorTwice, [
    { count: 3, agents: "auto" },
    { count: 3, agents: "dead" },
    { count: 8, agents: "auto" },
    { count: 8, agents: "dead" },
    { count: 3, agents: "dead", first: "core" },
    { count: 8, agents: "auto", first: "core" },
    // Core itself has to pick a private address from all that it remembers.
    { count: 3, agents: "dead", isPrivate: true },
    { count: 8, agents: "dead", isPrivate: true },
  ]),
};

export const outsideRestart: Comparison = {
  name: "outside-restart",
  title: "beside the same neighbors, the outside validator restarts instead",
  play: withNeighbors(restartOutsider, [
    { count: 3, agents: "dead" },
    { count: 8, agents: "auto" },
    { count: 8, agents: "dead", isPrivate: true },
  ]),
};

async function restartOneOfFour(
  network: RoutedNetwork,
  agents: Population["agents"],
  first?: First,
): Promise<Result> {
  const pair = await prepare(network, 4, agents);
  pair.outsider.start();
  for (const validator of network.validators) validator.startAgent();
  await startCores(network);
  await nextLedger(network);
  await network.pass(settleSeconds);
  return restartValidatorTwice(network, pair, first);
}

export const fourOwn: Comparison = {
  name: "four-own",
  title: "one of four validators restarts twice, whose quorum is three of them and an outside validator",
  play: async (repeat) => {
    const [agents, coreFirst, alone] = await Promise.all([
      repeat("agents", (network) => restartOneOfFour(network, "auto")),
      repeat("core-first", (network) => restartOneOfFour(network, "auto", "core")),
      repeat("alone", (network) => restartOneOfFour(network, undefined)),
    ]);
    return [...compare("", agents, alone), ...compare(", core-first", coreFirst, alone)];
  },
};
