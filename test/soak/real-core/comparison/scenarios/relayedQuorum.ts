import { makeCoreIdentity } from "../../../../../testkit/core/real/coreConfiguration.ts";
import type { Comparison } from "../Comparison.ts";
import { nextLedger, slotsFill } from "../cores.ts";
import { gapRow, withLedgerGap } from "../ledgerGaps.ts";
import { countPairs } from "../pairs.ts";
import { paymentRow, Payments } from "../Payments.ts";
import type { BoundedRow } from "../../Row.ts";
import { atClusterIp, type Population, idle, type RoutedNetwork } from "../RoutedNetwork.ts";
import type { RealCore } from "../../../../../testkit/core/real/RealCore.ts";

/**
 * Scenarios in which it matters which peer an agent drops. A validator's three outbound slots hold two watchers, and the
 * relay that is its only path to the outside validator that it needs. Then a sibling starts.
 */

const slots = 3;

/** From the sibling's start: enough for a drop, its undo, another drop, and a gap after that. */
const watchSeconds = 60;

const echoRoundTripMs = 150;

interface Side extends Pick<Population, "agents"> {
  /** If not, only a drop connects the two. Otherwise even its Core calls back within 3 s of a refused dial. */
  readonly siblingCanCall?: boolean;
  /** The watchers bring payments, and so more new messages than the relay. Otherwise they are idle. */
  readonly pays?: boolean;
  /** Distant watchers that call the validator, and repeat its messages. */
  readonly echoes?: number;
  /** The peer that connects last is a watcher in PREFERRED_PEER_KEYS. Otherwise it is the relay. */
  readonly prefers?: boolean;
  /** Who gets the slot that the agent's first undo frees. */
  readonly rival?: "sibling" | "watcher";
}

/** Who is connected at the end. */
type Connected = Readonly<Record<"sibling" | "relay" | "preferred", boolean>>;

interface Result extends Connected {
  readonly gapSeconds: number;
  readonly drops: number;
  /** Undos in which Core gave the freed slot to another peer. Each costs one more drop. */
  readonly lostRaces: number;
  readonly paymentRate: number;
}

async function dialInTurn(network: RoutedNetwork, core: RealCore, peers: readonly RealCore[]): Promise<void> {
  for (const peer of peers) {
    await network.until(
      "Core and its next peer answer",
      async () => (await core.info()).ledger > 0 && (await peer.info()).ledger > 0,
    );
    await core.dial(peer.address);
    // Core gives a connection's age in whole seconds.
    await network.pass(2);
  }
}

/**
 * Has Core dial `rival` into the slot that an undo frees, as its own tick does by chance. The relay stands still until
 * that handshake has ended.
 */
async function raceUndo(
  network: RoutedNetwork,
  core: RealCore,
  relay: RealCore,
  rival: RealCore,
): Promise<void> {
  await network.until("the relay is dropped, offered to Core again, and refused", async () =>
    (await core.logged(/rejected because/)).some((line) => line.includes(`${relay.address} rejected`)),
  );
  relay.pause();
  try {
    await network.until("the undo frees a slot", async () => (await core.drops()) > 1);
    await core.dial(rival.address);
    await network.until("the rival has it", () => core.hasPeer(rival));
  } finally {
    relay.resume();
  }
}

/** By Core's log: how often it refused the relay for lack of a slot, from its second drop on. */
async function countLostRaces(core: RealCore, relay: RealCore): Promise<number> {
  const lines = await core.logged(
    /Dropping peer .*dropped by user|rejected because all available slots are taken/,
  );
  const afterEachDrop = lines.join("\n").split("dropped by user").slice(2);
  return afterEachDrop.filter((text) => text.includes(`${relay.address} rejected`)).length;
}

/** Core alone has its sibling in KNOWN_PEERS. */
async function play(network: RoutedNetwork, side: Side): Promise<Result> {
  const { agents, echoes = 0, pays = false, prefers = false, rival, siblingCanCall = false } = side;
  const outside = makeCoreIdentity("outsider");
  const following = { quorum: [outside] };
  const relay = await network.startPublicPeer("relay", following);
  const first = await network.startPublicPeer("watcher1", pays ? following : idle);
  const second = await network.startPublicPeer("watcher2", pays ? following : idle);
  const third = rival === "watcher" ? await network.startPublicPeer("watcher3", idle) : undefined;
  const outsider = await network.addOutsider(outside, { relay });
  await network.populate({
    count: 2,
    agents,
    configure: (siblings) => ({
      outside,
      thresholdPercent: 50,
      outboundSlots: slots,
      knownPeers: agents ? [] : siblings.map(atClusterIp),
      ...(prefers && { preferredKeys: [second.key] }),
    }),
  });
  const [validator, sibling] = network.validators;
  if (!validator || !sibling) throw new Error("there are no two validators");
  const { core } = validator;
  await sibling.delete();
  validator.start();
  await dialInTurn(network, core, prefers ? [relay, first, second] : [first, second, relay]);
  await slotsFill(network, slots, [validator]);
  for (let echo = 1; echo <= echoes; echo += 1)
    await network.startDistantCaller(`echo${echo}`, following, core, echoRoundTripMs);
  outsider.start();
  await nextLedger(network, [validator]);
  const payments = pays ? await Payments.start(network, [first, second], outsider.core) : undefined;
  await network.pass(10);
  await nextLedger(network, [validator]);
  return withLedgerGap([validator], async () => {
    await sibling.schedule();
    if (!siblingCanCall) await network.forbidCalls(sibling);
    sibling.start();
    network.note("the sibling starts");
    await Promise.all([
      network.pass(watchSeconds),
      rival && raceUndo(network, core, relay, third ?? sibling.core),
    ]);
    return {
      sibling: (await countPairs(network)) === 1,
      relay: await core.hasPeer(relay),
      preferred: prefers && (await core.hasPeer(second)),
      drops: await core.drops(),
      lostRaces: await countLostRaces(core, relay),
      paymentRate: (await payments?.rate()) ?? 0,
    };
  });
}

type Runs = readonly Result[];

function connectedRow(peer: keyof Connected, where: string, agents: Runs, alone: Runs): BoundedRow {
  const describe = (runs: Runs): string => runs.map((run) => (run[peer] ? "yes" : "no")).join(", ");
  return {
    measured: `${where}: ${peer} connected after ${watchSeconds} s`,
    agents: describe(agents),
    alone: describe(alone),
    bound: { text: "yes", held: agents.every((run) => run[peer]) },
  };
}

function compare(where: string, agents: Runs, alone: Runs, mostDrops: number): readonly BoundedRow[] {
  const drops = agents.map((run) => run.drops);
  return [
    connectedRow("sibling", where, agents, alone),
    connectedRow("relay", where, agents, alone),
    gapRow(`${where}: longest gap between ledgers`, agents, alone),
    {
      measured: `${where}: drops`,
      agents: drops.join(", "),
      bound: {
        text: `at most ${mostDrops}, and one for each lost race`,
        held: agents.every((run) => run.drops <= mostDrops + run.lostRaces),
      },
    },
  ];
}

export const onlyRelay: Comparison = {
  name: "only-relay",
  title:
    "three slots hold two watchers, busy or idle, and the only path to the quorum; a sibling starts that can't call",
  play: async (repeat) => {
    // Core alone drops nobody, so one setup stands for all.
    const [echoed, busy, siblingFirst, watcherFirst, quiet, alone] = await Promise.all([
      repeat("echoes", (network) => play(network, { agents: "auto", pays: true, echoes: 3 }), 4),
      repeat("payments", (network) => play(network, { agents: "auto", pays: true }), 3),
      repeat(
        "sibling-first",
        (network) => play(network, { agents: "auto", pays: true, rival: "sibling" }),
        3,
      ),
      repeat(
        "watcher-first",
        (network) => play(network, { agents: "auto", pays: true, rival: "watcher" }),
        3,
      ),
      repeat("idle", (network) => play(network, { agents: "auto" })),
      repeat("alone", (network) => play(network, { agents: undefined, pays: true }), 3),
    ]);
    // Three drops: the relay, the sibling to undo that, and a watcher.
    const withPayments = (where: string, agents: Runs): readonly BoundedRow[] => [
      ...compare(where, agents, alone, 3),
      paymentRow(`${where}: payments a second`, agents, alone),
    ];
    return [
      ...withPayments("busy, with echoes", echoed),
      ...withPayments("busy", busy),
      ...withPayments("busy, the sibling wins the freed slot", siblingFirst),
      ...withPayments("busy, a watcher wins it", watcherFirst),
      ...compare("idle", quiet, alone, 1),
    ];
  },
};

export const preferredKey: Comparison = {
  name: "preferred-key",
  title: "as only-relay, but the youngest peer is an idle watcher in PREFERRED_PEER_KEYS",
  play: async (repeat) => {
    const [calling, called, alone] = await Promise.all([
      repeat("agents", (network) => play(network, { agents: "auto", prefers: true, siblingCanCall: true })),
      repeat("no-calls", (network) => play(network, { agents: "auto", prefers: true })),
      repeat("alone", (network) => play(network, { agents: undefined, prefers: true, siblingCanCall: true })),
    ]);
    // Three drops: the preferred peer, the sibling if Core evicts the relay for that peer, and the other watcher.
    const rows = (where: string, agents: Runs): readonly BoundedRow[] => [
      connectedRow("preferred", where, agents, alone),
      ...compare(where, agents, alone, 3),
    ];
    return [...rows("the sibling can call", calling), ...rows("it can't", called)];
  },
};
