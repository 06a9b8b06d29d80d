import type { NoRoom } from "../../../lib/contract/status/AgentStatus.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { PeerTarget } from "../identify/PeerTarget.ts";
import { needsRoom } from "../identify/quorumNeed.ts";
import { hasAllMembers, hasStalled, isCutOff } from "./lacksQuorum.ts";
import { dropSettingOf, type SlotsInput, type SlotStep } from "./SlotsInput.ts";
import type { SlotUse } from "./slotUse.ts";

interface YieldDecision {
  readonly step?: SlotStep;
  /** Core lacks its quorum and has no room, and the agent can't make any. */
  readonly noRoom?: NoRoom;
}

/** Within `yieldWindowMs`. Core may give the free slot to a validator again, so one is not always enough. */
export const maxYields = 10;

const yieldWindowMs = 300_000;

/** Core retries a peer within 20 s of its first failure (computeBackoff in src/overlay/PeerManager.cpp, v27.1.0). */
const yieldPauseMs = 30_000;

/** Listed validators that vanish keep their connections for over a minute, and seem sufficient for that long. */
function mayNeedOutsider(input: SlotsInput): boolean {
  const { hasUnlisted, need } = input.snapshot.roster;
  return needsRoom(need) || (hasUnlisted && isCutOff(input));
}

/** Milliseconds for which the agent leaves the slot that it has yielded to Core; 0 or less if it does not. */
export function yieldPauseLeftMs(input: SlotsInput): number {
  const lastAt = input.history.slots.yieldedAt.at(-1) ?? -Infinity;
  return mayNeedOutsider(input) ? lastAt + yieldPauseMs - input.now : 0;
}

/** True if Core dials nobody, but would without its connections to validators. */
function isCrowdedOut({ coreLimit, outbound, outside }: SlotUse): boolean {
  return outbound >= coreLimit && outside.length < coreLimit;
}

/**
 * The connections that the agent may end. Core needs members of its quorum set too, so they go only beyond the budget,
 * and essential ones only if all slots are in use.
 */
function findYieldable(
  essential: readonly PeerTarget[],
  use: SlotUse,
  input: SlotsInput,
): readonly CorePeer[] {
  const { budget, outbound, slots, validators } = use;
  if (validators.length <= budget)
    return validators.filter(({ id }) => input.snapshot.core.quorum?.members.has(id) !== true);
  if (outbound >= slots) return validators;
  return validators.filter((each) => !essential.some(({ connection }) => connection === each));
}

/** Strangers go first, members of the quorum set after others, and the next one on the ring last. Of equals, the youngest. */
function pickYield(
  yieldable: readonly CorePeer[],
  essential: readonly PeerTarget[],
  { snapshot: { roster, targets } }: SlotsInput,
): SlotStep | undefined {
  const next = essential.find(({ connection }) => connection?.authenticated === true)?.connection;
  const candidates = targets.flatMap(({ connection, peer }) => {
    if (!connection || !yieldable.includes(connection)) return [];
    const { isMember = false, isStranger = true } = roster.standings.get(peer.peerString) ?? {};
    return [{ connection, peer, rank: [!isStranger, isMember, connection === next].filter(Boolean).length }];
  });
  const ageOf = ({ ageSeconds = 0 }: CorePeer): number => ageSeconds;
  const [first] = candidates.toSorted((a, b) => a.rank - b.rank || ageOf(a.connection) - ageOf(b.connection));
  return first && { do: "drop", reason: "yield", connection: first.connection, peer: first.peer };
}

/**
 * Yields a validator's slot if Core lacks its quorum and validators leave it no room: its inbound peer has left, the
 * agent dialed more while they were sufficient, or Core has dialed those that it remembers. The validator that loses
 * the connection usually calls back, which raises Core's limit.
 */
export function decideYield(
  essential: readonly PeerTarget[],
  use: SlotUse,
  input: SlotsInput,
): YieldDecision {
  const { history, now, settings, snapshot } = input;
  if (!mayNeedOutsider(input) || !isCrowdedOut(use) || hasAllMembers(snapshot.core)) return {};
  const isOverBudget = use.validators.length > use.budget;
  // A starting Core that surely needs an outsider gains nothing by waiting.
  const isDue = isOverBudget && snapshot.roster.need === "outside" ? hasStalled(input) : isCutOff(input);
  const yieldable = findYieldable(essential, use, input);
  if (!isDue || yieldable.length === 0) return {};

  const yields = history.slots.yieldedAt.filter((at) => now - at < yieldWindowMs);
  // Within its budget, the agent dials the validator again after the pause, so later yields would only make it flap.
  const isFirstPause = now < (yields.find((at) => at >= history.slots.healthyAt) ?? Infinity) + yieldPauseMs;
  const hasTries = yields.length < maxYields && (isOverBudget || isFirstPause);
  const isAllowed = dropSettingOf(settings) === "auto";
  const step = isAllowed && hasTries ? pickYield(yieldable, essential, input) : undefined;
  if (step) return { step };
  const noDrop = isAllowed ? "backoff" : "disabled";
  return { noRoom: { limit: use.coreLimit, validators: use.validators.length, noDrop } };
}
