import { type AnyPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import type { PeerRefusal } from "../../../lib/contract/status/AgentStatus.ts";
import {
  type DropReason,
  type NoDropReason,
  cureFor,
  type RefusalReason,
} from "../../../lib/contract/status/statusCodes.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { ReadonlyHistory } from "../history/CoreHistory.ts";
import type { Refusal } from "./history/Refusals.ts";
import { isRefused, type PeerTarget, validatorKey } from "../identify/PeerTarget.ts";
import { type StaleConnection, staleConnectionOf } from "../identify/StaleConnections.ts";
import type { Snapshot } from "../Snapshot.ts";
import { decideDrop, type DropDecision, dropSettingOf, evidenceLifetime } from "./decideDrop.ts";
import { describeOutbound } from "./describeOutbound.ts";

/** A connection to drop. */
export interface DropStep {
  readonly do: "drop";
  readonly connection: { readonly id: string; readonly address: string };
  readonly reason: DropReason;
  /** The validator that needs the drop. */
  readonly peer: AnyPeer;
  readonly isOwnNamespace: boolean;
  /** The target to dial into the free slot; absent for a dead connection. */
  readonly target?: PeerTarget;
}

interface DropPlanInput {
  readonly snapshot: Snapshot;
  readonly history: ReadonlyHistory;
  readonly settings: Pick<AgentSettings, "dropPeers" | "pod" | "reload">;
  /** In monotonic milliseconds. */
  readonly now: number;
  /** In milliseconds since 1970. Only the wording of a refusal depends on it. */
  readonly wallTime: number;
}

interface DropPlan {
  readonly drop: DropStep | undefined;
  /** Why Core is not connected to the peers that get no drop, by peerString. */
  readonly refusals: ReadonlyMap<string, PeerRefusal>;
  /** Milliseconds until the drops need another reconcile, or Infinity. */
  readonly dueIn: number;
}

/** A drop for one peer, or the reason why it stays unconnected. Undefined while neither is known. */
type Assessment = DropStep | PeerRefusal | undefined;

/** Milliseconds after Core's start in which others may still hold a dead connection with its former pod. */
const staleWindow = 150_000;

/** Seconds after a new connection in which a drop waits for other tenants' node ids. They must not delay it for good. */
const tenantsTurn = 7;

/** Milliseconds between reconciles: while a drop is near or has no result, and while a connection may end at any time. */
const pace = { near: 500, following: 2_000 };

/** `backoff`: milliseconds until the next drop is allowed. */
function makeRefusal(reason: RefusalReason, noDrop?: NoDropReason, backoff = 0): PeerRefusal {
  return {
    reason,
    cure: cureFor(reason, noDrop),
    ...(noDrop !== undefined && { noDrop }),
    ...(noDrop === "backoff" && { retryInSeconds: Math.ceil(backoff / 1_000) }),
  };
}

function isOwn(peer: AnyPeer, { settings }: DropPlanInput): boolean {
  return peer.cluster === undefined && tenantOf(peer) === settings.pod.namespace;
}

/** True for a planned peer whose node id the agent has yet to look up, for the first time or again. */
function awaitsAnswer(target: PeerTarget): boolean {
  const { addresses, answer, connection, isRechecked = false, planned, problem } = target;
  const isMissing = planned && addresses.length > 0 && connection?.authenticated !== true;
  return isMissing && !answer && (problem === undefined || isRechecked);
}

/** True if every validator that may be on Core's network is planned, so that the agent asks each for its node id. */
function asksAll({ peering: { basis, chosen, others, planned }, targets }: Snapshot): boolean {
  const isUndecided =
    targets.some(({ isAwaited }) => isAwaited === true) ||
    [...(basis?.excluded?.values() ?? [])].some((why) => why !== "elsewhere");
  return chosen?.source === "picture" && planned.length === others.length && !isUndecided;
}

function assessStale(
  { connection, verdict }: StaleConnection,
  peer: AnyPeer,
  input: DropPlanInput,
): Assessment {
  if (verdict === "unproven") return undefined;
  if (verdict === "duplicate") return makeRefusal("shared-id");
  const { address, id } = connection;
  const backoff = (input.history.nextDeadDropAt.get(id) ?? -Infinity) - input.now;
  const setting = dropSettingOf(input.settings);
  const { drop, reason } = decideDrop({ cause: "stale-connection", id, address, setting, backoff });
  if (!drop) return makeRefusal("stale-connection", reason, backoff);
  return { do: "drop", connection: drop, reason, peer, isOwnNamespace: isOwn(peer, input) };
}

function remoteReason({ snapshot: { core }, wallTime }: DropPlanInput): RefusalReason {
  const isRecent = core.info.ok && wallTime - Date.parse(core.info.value.startedOn) < staleWindow;
  return isRecent ? "remote-stale" : "remote-refuses";
}

function decideRoom(
  target: PeerTarget,
  refusal: Refusal,
  backoff: number,
  input: DropPlanInput,
): DropDecision {
  const { history, now, settings, snapshot } = input;
  const { core, nodeId, peering, targets } = snapshot;
  const isPreferred = (id: string): boolean => history.dropBackoff.isPreferred(id);
  // If Core reaches a validator through a Service, only its node id identifies the connection.
  const unidentified = targets.filter(
    (other) => awaitsAnswer(other) && !staleConnectionOf(other.peer.peerString, snapshot.stale),
  );
  const knowsAll = asksAll(snapshot) && unidentified.every(({ peer }) => isOwn(peer, input));
  const known = { peers: [], ...peering.chosen, knowsAll };
  const outbound = describeOutbound(core.connections, known, targets, isPreferred);
  const hasNewcomer = outbound.some(({ ageSeconds, isListed }) => !isListed && ageSeconds < tenantsTurn);
  const awaitsId = unidentified.some(({ peer }) => hasNewcomer || isOwn(peer, input));
  const isDialing = target.connection !== undefined || refusal.cause !== "slots-full";
  return decideDrop({
    cause: "slots-full",
    setting: dropSettingOf(settings),
    backoff,
    id: target.answer?.id ?? "",
    ownId: nodeId,
    isOwnNamespace: isOwn(target.peer, input),
    quorumSet: history.quorumSet,
    slots: refusal.slots,
    outbound,
    sinceFirst: now - refusal.firstAt,
    sinceLast: now - refusal.lastAt,
    isUnsettled: isDialing || history.dropBackoff.isWaiting || awaitsId,
  });
}

function assessRefused(target: PeerTarget, input: DropPlanInput): Assessment {
  const { history, now, snapshot } = input;
  const { peer } = target;
  if (staleConnectionOf(peer.peerString, snapshot.stale)) return undefined;
  const refusal = history.refusals.get(peer.peerString);
  const { cause, until = now } = history.dropBackoff.of(validatorKey(peer), now) ?? {};
  if (cause !== undefined) return makeRefusal(cause, "backoff", until - now);
  if (refusal?.confirmed === undefined)
    return now < history.nextSampleAt ? makeRefusal("unknown") : undefined;
  if (refusal.confirmed === "remote") return makeRefusal(remoteReason(input));
  if (refusal.confirmed === "preferred-only") return makeRefusal("preferred-only");
  const { drop, reason } = decideRoom(target, refusal, until - now, input);
  if (!drop) return makeRefusal("slots-full", reason, until - now);
  return { do: "drop", connection: drop, reason, peer, isOwnNamespace: isOwn(peer, input), target };
}

function dueIn(refusals: DropPlan["refusals"], { history, now, snapshot }: DropPlanInput): number {
  const isNear = ([peerString, { noDrop }]: [string, PeerRefusal]): boolean =>
    noDrop === "waiting" && now - (history.refusals.get(peerString)?.lastAt ?? now) <= evidenceLifetime;
  if (history.dropBackoff.isWaiting || [...refusals].some(isNear)) return pace.near;
  const mayEnd = snapshot.stale.some(({ verdict }) => verdict === "dead");
  return mayEnd || history.dropBackoff.isFollowing ? pace.following : Infinity;
}

/** Applies decideDrop to each stale connection and then to each refused peer. Returns the first drop that is due. */
export function planDrop(input: DropPlanInput): DropPlan {
  const { stale, targets } = input.snapshot;
  const drops: DropStep[] = [];
  const refusals = new Map<string, PeerRefusal>();
  const add = ({ peerString }: AnyPeer, assessment: Assessment): void => {
    if (assessment && "do" in assessment) drops.push(assessment);
    else if (assessment) refusals.set(peerString, assessment);
  };
  for (const each of stale) if (each.successor) add(each.successor, assessStale(each, each.successor, input));
  for (const target of targets) if (isRefused(target)) add(target.peer, assessRefused(target, input));
  return { drop: drops[0], refusals, dueIn: dueIn(refusals, input) };
}
