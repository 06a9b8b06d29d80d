import type { NoRoom } from "../../../lib/contract/status/AgentStatus.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import { needsRoom } from "../identify/quorumNeed.ts";
import type { CoreObservation } from "../observe/observeCore.ts";
import { lacksQuorum, stallsInMs, surelyLacksQuorum } from "./lacksQuorum.ts";
import { dropSettingOf, type SlotsInput, type SlotStep } from "./SlotsInput.ts";
import type { SlotUse } from "./slotUse.ts";

interface GiveBack {
  readonly step?: SlotStep;
  /** Core lacks its quorum and has no room, and the agent can't make any. */
  readonly noRoom?: NoRoom;
  /** Milliseconds until this may change, or Infinity. */
  readonly dueIn: number;
}

/** After Core's start, the other validators get this long to answer before their silence costs one a connection. */
const startGraceMs = 15_000;

/** Within `yieldWindowMs`. Core may give the free slot to a validator again, so one is not always enough. */
export const maxYields = 10;

const yieldWindowMs = 300_000;

/**
 * For which the agent dials nobody after it has given a slot back. Core retries a peer within 20 s of its first failure
 * (computeBackoff in src/overlay/PeerManager.cpp, v27.1.0).
 */
export const restraintMs = 30_000;

/** Between two reconciles while Core may need a slot at any moment. Its own tick is 3 s. */
const paceMs = 1_000;

/** True if Core is connected to its whole quorum set, so that no further dial can help it. */
export function hasAllMembers({ connections, quorum }: CoreObservation): boolean {
  const ids = new Set([quorum?.nodeId, ...connections.map(({ id }) => id)]);
  return quorum !== undefined && [...quorum.members].every((id) => ids.has(id));
}

/** True unless Core has just started and has not had its quorum yet. */
export function hasHadItsChance({ history: { slots }, now }: SlotsInput): boolean {
  return slots.hadQuorum || now - slots.ableSince >= startGraceMs;
}

/**
 * The connections to blame if Core dials nobody, and would without them. Within their share, they count only once Core
 * has had its chance, and those with members of its quorum set only while no peer has called: Core needs these too, and
 * with all of its slots in use it replaces a peer each minute by itself.
 */
function findBlamed(use: SlotUse, input: SlotsInput): readonly CorePeer[] {
  const { hasInbound, limit, ours, outbound, outside, share } = use;
  const { snapshot } = input;
  if (outbound < limit || outside.length >= limit || hasAllMembers(snapshot.core)) return [];
  if (ours.length > share) return ours;
  if (!hasHadItsChance(input)) return [];
  return hasInbound ? ours.filter(({ id }) => snapshot.core.quorum?.members.has(id) === false) : ours;
}

/** Validators of other namespaces go first and members of the quorum set last, each the youngest first. */
function pickYield(blamed: readonly CorePeer[], { snapshot }: SlotsInput): SlotStep | undefined {
  const { core, roster, targets } = snapshot;
  const candidates = targets.flatMap(({ connection, peer }) => {
    if (!connection || !blamed.includes(connection)) return [];
    const isMember = core.quorum?.members.has(connection.id) === true;
    const rank = isMember ? 2 : roster.standings.get(peer.peerString)?.isLastResort === false ? 1 : 0;
    return [{ connection, peer, rank }];
  });
  const ageOf = ({ ageSeconds = 0 }: CorePeer): number => ageSeconds;
  const [first] = candidates.toSorted((a, b) => a.rank - b.rank || ageOf(a.connection) - ageOf(b.connection));
  return first && { do: "drop", reason: "yield", connection: first.connection, peer: first.peer };
}

/**
 * Gives Core a slot back if it lacks its quorum and has no room because of the agent: its inbound peer has left, an
 * older agent dialed more, or Core has filled its slots with the validators that it remembers. The validator that loses
 * the connection usually calls back, which raises Core's limit.
 */
export function decideGiveBack(use: SlotUse, input: SlotsInput): GiveBack {
  const { history, now, settings, snapshot } = input;
  const { core, roster } = snapshot;
  if (!needsRoom(roster.need) || !core.info.ok) return { dueIn: Infinity };
  const isStarting = now - history.slots.ableSince < startGraceMs;
  const yields = history.slots.yieldedAt.filter((at) => now - at < yieldWindowMs);
  const isUnsettled = isStarting || now < history.slots.nextDialAt;
  const blamed = findBlamed(use, input);
  if (blamed.length === 0) return { dueIn: isUnsettled && lacksQuorum(input) ? paceMs : Infinity };
  if (!surelyLacksQuorum(input)) return { dueIn: Math.max(paceMs, stallsInMs(core.info.value)) };
  if (isStarting && roster.need === "unknown") return { dueIn: paceMs };
  const isAllowed = dropSettingOf(settings) === "auto";
  // The validator that lost the last slot may be about to call.
  const waitMs = (yields.at(-1) ?? -Infinity) + paceMs - now;
  if (waitMs > 0) return { dueIn: waitMs };
  // Within its share, the agent dials the validator again, so tries after that would only make it flap.
  const isSameTry = now < (yields.find((at) => at >= history.slots.healthyAt) ?? Infinity) + restraintMs;
  const hasTries = yields.length < maxYields && (use.ours.length > use.share || isSameTry);
  const step = isAllowed && hasTries ? pickYield(blamed, input) : undefined;
  if (step) return { step, dueIn: paceMs };
  const noDrop = isAllowed ? "backoff" : "disabled";
  return { noRoom: { limit: use.limit, validators: use.ours.length, noDrop }, dueIn: Infinity };
}
