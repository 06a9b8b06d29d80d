import { makeCoreIdentity } from "../../../../../testkit/core/real/coreConfiguration.ts";
import type { Comparison } from "../Comparison.ts";
import { nextLedger, slotsFill } from "../cores.ts";
import { gapRow, withLedgerGap } from "../ledgerGaps.ts";
import { timeToConnect } from "../pairs.ts";
import { inSeconds, type Row } from "../../Row.ts";
import { atClusterIp, type Population, idle, type RoutedNetwork } from "../RoutedNetwork.ts";
import type { RealCore } from "../../../../../testkit/core/real/RealCore.ts";

/**
 * Scenarios in which it matters which peer an agent drops. A validator's three outbound slots hold two idle watchers,
 * and the relay that is its only path to the outside validator that it needs. Then a sibling starts.
 */

const slots = 3;

const connectSeconds = 45;

/** How long the ledgers are watched after the sibling has connected. */
const watchSeconds = 30;

interface Side extends Pick<Population, "agents"> {
  /** If not, only a drop connects the two. Otherwise even its Core calls back within 3 s of a refused dial. */
  readonly siblingCanCall: boolean;
}

/** The peer that connects last. A preferred one is an idle watcher in PREFERRED_PEER_KEYS. */
type Youngest = "relay" | "preferred";

interface Result {
  /** From the sibling's start until the two are connected. */
  readonly seconds: number;
  readonly gapSeconds: number;
  readonly drops: number;
  /** Whether the youngest peer is connected at the end. */
  readonly kept: boolean;
}

/** Core alone has its sibling in KNOWN_PEERS. */
async function play(
  network: RoutedNetwork,
  youngest: Youngest,
  { agents, siblingCanCall }: Side,
): Promise<Result> {
  const outside = makeCoreIdentity("outsider");
  const relay = await network.startPublicPeer("relay", { quorum: [outside] });
  const first = await network.startPublicPeer("idle1", idle);
  const second = await network.startPublicPeer("idle2", idle);
  const byAge: readonly RealCore[] = youngest === "relay" ? [first, second, relay] : [relay, first, second];
  const outsider = await network.addOutsider(outside, { relay });
  await network.populate({
    count: 2,
    agents,
    configure: (siblings) => ({
      outside,
      thresholdPercent: 50,
      outboundSlots: slots,
      knownPeers: agents ? [] : siblings.map(atClusterIp),
      ...(youngest === "preferred" && { preferredKeys: [second.key] }),
    }),
  });
  const [validator, sibling] = network.validators;
  if (!validator || !sibling) throw new Error("there are no two validators");
  const { core } = validator;
  await sibling.delete();
  validator.start();
  for (const peer of byAge) {
    await network.until(
      "Core and its next peer answer",
      async () => (await core.info()).ledger > 0 && (await peer.info()).ledger > 0,
    );
    await core.dial(peer.address);
    // Core gives a connection's age in whole seconds.
    await network.pass(2);
  }
  await slotsFill(network, slots, [validator]);
  outsider.start();
  await nextLedger(network, [validator]);
  await network.pass(10);
  await nextLedger(network, [validator]);
  return withLedgerGap([validator], async () => {
    await sibling.schedule();
    if (!siblingCanCall) await network.forbidCalls(sibling);
    sibling.start();
    const seconds = await timeToConnect(network, connectSeconds);
    await network.pass(watchSeconds);
    return {
      seconds,
      drops: await core.drops(),
      kept: await core.hasPeer(youngest === "relay" ? relay : second),
    };
  });
}

const kept = (runs: readonly Result[]): string => runs.map((run) => (run.kept ? "yes" : "no")).join(", ");

const times = (runs: readonly Result[]): string =>
  inSeconds(
    runs.map(({ seconds }) => seconds),
    connectSeconds,
  );

function compare(youngest: Youngest): Comparison["play"] {
  return async (repeat) => {
    const [calling, called, alone] = await Promise.all([
      repeat("agents", (network) => play(network, youngest, { agents: "auto", siblingCanCall: true })),
      repeat("no-calls", (network) => play(network, youngest, { agents: "auto", siblingCanCall: false })),
      repeat("alone", (network) => play(network, youngest, { agents: undefined, siblingCanCall: true })),
    ]);
    const rows = (where: string, agents: readonly Result[]): readonly Row[] => [
      gapRow(`longest gap between ledgers${where}`, agents, alone),
      {
        measured: `the ${youngest} peer is connected at the end${where}`,
        agents: kept(agents),
        alone: kept(alone),
        ...(youngest === "preferred" && { bound: { text: "yes", held: agents.every((run) => run.kept) } }),
      },
      { measured: `connected to the sibling${where}`, agents: times(agents), alone: times(alone) },
      { measured: `drops${where}`, agents: agents.map(({ drops }) => drops).join(", ") },
    ];
    return [...rows("", calling), ...rows(", if the sibling can't call", called)];
  };
}

export const onlyRelay: Comparison = {
  name: "only-relay",
  title: "three slots hold two idle watchers and, youngest, the only path to the quorum; a sibling starts",
  play: compare("relay"),
};

export const preferredKey: Comparison = {
  name: "preferred-key",
  title: "the same, but the youngest is an idle watcher in PREFERRED_PEER_KEYS",
  play: compare("preferred"),
};
