import type { DropsStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { DropReason, NoDropReason } from "../../../lib/contract/status/statusCodes.ts";
import type { OutboundPeer } from "./describeOutbound.ts";
import type { Contribution } from "./messageRates.ts";
import type { Bystander, Connection } from "./Connection.ts";
import { reservedSlots } from "./slotUse.ts";

/** A validator answers at its new address with the node id of a connection to its former pod, which does not answer. */
interface DeadConnection {
  readonly cause: "stale-connection";
  readonly id: string;
  readonly address: string;
}

/** Core refuses a planned peer that answers on its network, because its outbound slots are full. */
interface FullSlots {
  readonly cause: "slots-full";
  /** The refused peer's node id. */
  readonly id: string;
  readonly isOwnNamespace: boolean;
  /** It is in another namespace, and another such validator has a slot or has just had a drop. */
  readonly isForeignSlotTaken: boolean;
  /** Core does not hear its quorum, or catches up. No ledger would then show that a drop did harm. */
  readonly isOutOfSync: boolean;
  /** Undefined if it can't be read. */
  readonly quorumSet: ReadonlySet<string> | undefined;
  /** The number of outbound peers that Core had when it refused. */
  readonly slots: number;
  readonly outbound: readonly OutboundPeer[];
  /** What each peer gives, by node id. Undefined while that is being measured. */
  readonly contributions: ReadonlyMap<string, Contribution> | "unreadable" | undefined;
  /** Milliseconds since the last refusal. */
  readonly sinceLast: number;
  /** It is not this peer's turn, an earlier drop has no result yet, or a connection may still turn out to be a listed peer's. */
  readonly isUnsettled: boolean;
}

export type DropInput = (DeadConnection | FullSlots) & {
  readonly setting: DropsStatus["setting"];
  /** Milliseconds until a drop is allowed for this peer again; 0 or less if it is now. */
  readonly backoff: number;
};

export type DropDecision =
  | { readonly drop: Connection; readonly reason: DropReason; readonly bystanders?: readonly Bystander[] }
  | { readonly drop?: undefined; readonly reason: NoDropReason };

/** Milliseconds for which a refusal counts as evidence. */
export const evidenceLifetimeMs = 15_000;

/** A younger connection may not have seen a ledger yet. */
const provingSeconds = 6;

/**
 * The peer that gives least goes first. Of equals, the youngest that has seen a ledger goes, because Core dials preferred
 * peers before others. While Core searches for its quorum, the oldest goes, because the youngest is Core's latest try.
 */
function leastGivingFirst(
  contributions: ReadonlyMap<string, Contribution>,
  isSearching: boolean,
): (a: OutboundPeer, b: OutboundPeer) => number {
  const rate = ({ id }: OutboundPeer, kind: "uniqueRate" | "duplicateRate"): number =>
    contributions.get(id)?.[kind] ?? 0;
  return (a, b) =>
    rate(a, "uniqueRate") - rate(b, "uniqueRate") ||
    rate(a, "duplicateRate") - rate(b, "duplicateRate") ||
    Number(a.ageSeconds < provingSeconds) - Number(b.ageSeconds < provingSeconds) ||
    (a.ageSeconds - b.ageSeconds) * (isSearching ? -1 : 1) ||
    (a.id < b.id ? -1 : 1);
}

/** Why this validator gets no slot, whoever holds them. */
function findObjection(input: FullSlots, quorumSet: ReadonlySet<string>): NoDropReason | undefined {
  const isMember = quorumSet.has(input.id);
  if (!input.isOwnNamespace && !isMember) return "foreign";
  if (input.isForeignSlotTaken) return "foreign-slot";
  return input.isOutOfSync && !isMember ? "searching" : undefined;
}

function makeRoom(input: FullSlots): DropDecision {
  const { contributions, outbound, quorumSet, slots } = input;
  if (!quorumSet) return { reason: "no-quorum-set" };
  const objection = findObjection(input, quorumSet);
  if (objection !== undefined) return { reason: objection };
  const others = outbound.filter(({ isListed }) => !isListed);
  const unprotected = others.filter((peer) => !peer.isSpared && !quorumSet.has(peer.id));
  if (unprotected.length === 0) return { reason: "protected" };
  if (others.length <= reservedSlots(slots)) return { reason: "reserved" };
  if (contributions === "unreadable") return { reason: "no-counts" };
  if (!contributions) return { reason: "waiting" };
  const spares = unprotected.filter(({ id }) => contributions.get(id)?.isNeeded === false);
  const [victim] = spares.toSorted(leastGivingFirst(contributions, input.isOutOfSync));
  if (!victim) return { reason: "needed" };
  // A connection that is less than a second old may have brought nothing yet.
  const isOutdated = outbound.length < slots || input.sinceLast > evidenceLifetimeMs || victim.ageSeconds < 1;
  if (isOutdated || input.isUnsettled) return { reason: "waiting" };
  const bystanders = others
    .filter((peer) => peer !== victim)
    .map((peer) => ({ id: peer.id, address: peer.address, isNeeded: !spares.includes(peer) }));
  return { drop: { id: victim.id, address: victim.address }, reason: "room", bystanders };
}

/**
 * Decides which connection to drop for a peer that Core refuses, or why none.
 *
 * - A dead connection goes, because Core refuses a second one with the same node id (Peer::recvHello in
 *   src/overlay/Peer.cpp, v27.1.0).
 * - One outbound peer makes room, only for a validator of the agent's namespace or of Core's quorum set. It is never a
 *   listed or static peer, a member of the quorum set, or one that Core depends on. Half of the slots, and at least
 *   one, stay with other peers.
 * - Other namespaces get one slot in this way, because a pod that only forwards to a member passes for that member.
 * - A Core that is out of sync tries a new peer each minute (OverlayManagerImpl::tick). Only a member of its quorum set
 *   is worth disturbing that search.
 */
export function decideDrop(input: DropInput): DropDecision {
  const isAllowed =
    input.setting === "auto" || (input.setting === "dead" && input.cause === "stale-connection");
  if (!isAllowed) return { reason: "disabled" };
  if (input.backoff > 0) return { reason: "backoff" };
  if (input.cause === "slots-full") return makeRoom(input);
  return { drop: { id: input.id, address: input.address }, reason: "dead" };
}
