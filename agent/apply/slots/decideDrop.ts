import type { DropsStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { DropReason, NoDropReason } from "../../../lib/contract/status/statusCodes.ts";
import type { AgentSettings } from "../../agentSettings.ts";

/** One of Core's authenticated outbound connections. */
export interface OutboundPeer {
  readonly id: string;
  readonly address: string;
  readonly ageSeconds: number;
  /** It is a listed validator or a static peer. */
  readonly isListed: boolean;
  /** It came back after a drop and displaced a validator, so Core prefers it. */
  readonly isPreferred: boolean;
}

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
  /** Core's own node id, if known. */
  readonly ownId: string | undefined;
  readonly isOwnNamespace: boolean;
  /** Undefined if it can't be read. */
  readonly quorumSet: ReadonlySet<string> | undefined;
  /** The number of outbound peers that Core had when it refused. */
  readonly slots: number;
  readonly outbound: readonly OutboundPeer[];
  /** Milliseconds since the first refusal, and since the last. */
  readonly sinceFirst: number;
  readonly sinceLast: number;
  /** An earlier drop has no result yet, or a connection may still turn out to be a listed peer's. */
  readonly isUnsettled: boolean;
}

export type DropInput = (DeadConnection | FullSlots) & {
  readonly setting: DropsStatus["setting"];
  /** Milliseconds until a drop is allowed for this peer again; 0 or less if it is now. */
  readonly backoff: number;
};

export type DropDecision =
  | { readonly drop: { readonly id: string; readonly address: string }; readonly reason: DropReason }
  | { readonly drop?: undefined; readonly reason: NoDropReason };

/** Milliseconds for which the side with the greater node id leaves the drop to the other. */
const headStart = 4_000;

/** Milliseconds for which a refusal counts as evidence. */
export const evidenceLifetime = 15_000;

/** The effective DROP_PEERS. With RELOAD `off`, the agent changes nothing in Core. */
export function dropSettingOf({
  dropPeers,
  reload,
}: Pick<AgentSettings, "dropPeers" | "reload">): DropsStatus["setting"] {
  return reload === "off" ? "never" : dropPeers;
}

/** The youngest connection goes first: Core dials preferred peers before others, and an old one has proven itself. */
function youngestFirst(a: OutboundPeer, b: OutboundPeer): number {
  return a.ageSeconds - b.ageSeconds || (a.id < b.id ? -1 : 1);
}

function makeRoom(input: FullSlots): DropDecision {
  const { id, outbound, ownId, quorumSet, slots } = input;
  if (!quorumSet) return { reason: "no-quorum-set" };
  if (!input.isOwnNamespace && !quorumSet.has(id)) return { reason: "foreign" };
  const others = outbound.filter(({ isListed }) => !isListed);
  const [victim] = others.filter((peer) => !peer.isPreferred && !quorumSet.has(peer.id)).sort(youngestFirst);
  if (!victim) return { reason: "protected" };
  if (others.length <= Math.max(1, Math.floor(slots / 2))) return { reason: "reserved" };
  const isOutdated = outbound.length < slots || input.sinceLast > evidenceLifetime;
  const isOthersTurn = (ownId === undefined || ownId > id) && input.sinceFirst < headStart;
  if (isOutdated || isOthersTurn || input.isUnsettled) return { reason: "waiting" };
  return { drop: { id: victim.id, address: victim.address }, reason: "room" };
}

/**
 * Decides which connection to drop for a peer that Core refuses, or why none. The agent gives a validator what Core
 * gives a preferred key (PeersList::acceptAuthenticatedPeer in src/overlay/OverlayManagerImpl.cpp, v27.1.0), and less:
 *
 * - A dead connection goes, because Core refuses a second one with the same node id (Peer::recvHello).
 * - One outbound peer makes room, only for a validator of the agent's namespace or of Core's quorum set. It is never a
 *   listed or static peer, or a member of the quorum set. Half of the slots, and at least one, stay with other peers.
 * - One connection serves both sides, so the side with the smaller node id goes first.
 */
export function decideDrop(input: DropInput): DropDecision {
  const isAllowed =
    input.setting === "auto" || (input.setting === "dead" && input.cause === "stale-connection");
  if (!isAllowed) return { reason: "disabled" };
  if (input.backoff > 0) return { reason: "backoff" };
  if (input.cause === "slots-full") return makeRoom(input);
  return { drop: { id: input.id, address: input.address }, reason: "dead" };
}
