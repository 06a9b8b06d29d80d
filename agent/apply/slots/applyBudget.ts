import { tenantOf } from "../../../lib/contract/Peer.ts";
import { isRefused, isWanted, type PeerTarget } from "../identify/PeerTarget.ts";
import { needsRoom } from "../identify/quorumNeed.ts";
import { yieldPauseLeftMs } from "./decideYield.ts";
import { clockwise, isReachable } from "./essentialMembers.ts";
import { headStartLeftMs, isCutOff } from "./lacksQuorum.ts";
import type { SlotsInput } from "./SlotsInput.ts";
import type { SlotUse } from "./slotUse.ts";

/** The targets within the agent's budget. */
export interface Allocation {
  /** Those beyond it are not planned, and so not reported as missing. */
  readonly targets: readonly PeerTarget[];
  /** The peerStrings of planned targets that must not be dialed yet. */
  readonly held: ReadonlySet<string>;
  /** Milliseconds until one of them may be free, or Infinity. */
  readonly dueIn: number;
}

function isMissing({ connection }: PeerTarget): boolean {
  return connection?.authenticated !== true;
}

function isBeingDialed(target: PeerTarget): boolean {
  return isMissing(target) && target.connection?.direction === "outbound";
}

function isStranger({ peer }: PeerTarget, { snapshot }: SlotsInput): boolean {
  return snapshot.roster.standings.get(peer.peerString)?.isStranger ?? true;
}

/**
 * The next validator on the ring, then static peers, which never call, then the others clockwise. If each agent goes
 * this way, each Core gets called, and few pairs spend a dial on both sides.
 */
function inDialOrder(targets: readonly PeerTarget[], input: SlotsInput): readonly PeerTarget[] {
  const { statics = [], validators = [] } = Object.groupBy(clockwise(targets, input), ({ peer }) =>
    peer.nodeType === "External" ? "statics" : "validators",
  );
  return [...validators.slice(0, 1), ...statics, ...validators.slice(1)];
}

/** The unconnected ones of a group that get the free slots. The first of the group keeps its slot while it is down. */
function admit(group: readonly PeerTarget[], free: number, input: SlotsInput): readonly PeerTarget[] {
  const ordered = inDialOrder(group, input);
  const missing = ordered.filter(isMissing);
  const reachable = missing.filter(
    (target) => (target === ordered[0] && !isRefused(target)) || isReachable(target, input),
  );
  return reachable.length < free ? missing : reachable.slice(0, Math.max(0, free));
}

/** The admitted targets that may be dialed now. One step is one dial, and the next reconcile counts it. */
function release(admitted: readonly PeerTarget[], free: number, input: SlotsInput): readonly PeerTarget[] {
  if (free <= 0) return [];
  const isEarly = needsRoom(input.snapshot.roster.need) && headStartLeftMs(input) > 0;
  const ready = admitted.filter((target) => !target.connection && !(isEarly && isStranger(target, input)));
  const reachable = ready.filter((target) => isReachable(target, input));
  return reachable.length > 0 ? reachable.slice(0, free) : ready;
}

/** True while Core tests another claim of the same tenant. A false claim thus costs one slot, however slow its handshake. */
function awaitsProof(target: PeerTarget, dials: readonly PeerTarget[], { snapshot }: SlotsInput): boolean {
  const isClaim = ({ peer }: PeerTarget): boolean =>
    snapshot.roster.standings.get(peer.peerString)?.isUnproven === true;
  return (
    isClaim(target) && dials.some((other) => isClaim(other) && tenantOf(other.peer) === tenantOf(target.peer))
  );
}

/**
 * Keeps the agent's dials within its budget. The budget holds for all validators while Core needs room, for strangers
 * alone while the listed validators are sufficient, and for none if the whole quorum set is listed. Strangers get what
 * is left of it, after Core's own first dials. `essential` members may exceed it as long as Core keeps a free slot.
 */
export function applyBudget(
  targets: readonly PeerTarget[],
  essential: readonly PeerTarget[],
  use: SlotUse,
  input: SlotsInput,
): Allocation {
  const { hasUnlisted, need } = input.snapshot.roster;
  if (need === "listed") return { targets, held: new Set(), dueIn: Infinity };

  const wanted = targets.filter(isWanted);
  const { known = [], strangers = [] } = Object.groupBy(wanted, (target) =>
    isStranger(target, input) ? "strangers" : "known",
  );
  const spareSlots = use.slots - use.outbound - 1;
  // The unlisted member may be running, and Core needs it as soon as listed ones fail.
  const keepsLastSlot = hasUnlisted && use.outside.length === 0 && spareSlots === 0 && !isCutOff(input);
  const isLimited = needsRoom(need) || keepsLastSlot;
  const unlimited = isLimited ? [] : known;
  const exempt = spareSlots > 0 ? essential.filter(isMissing) : [];
  const free = use.budget - use.validators.length;
  const admitted = [
    ...(isLimited ? admit(known, free, input) : []),
    ...admit(strangers, free - known.filter(isMissing).length, input),
  ];
  const planned = [...new Set([...unlimited, ...exempt, ...admitted])];

  const dials = planned.filter(isBeingDialed);
  const promising = dials.filter((target) => isReachable(target, input));
  const pauseMs = yieldPauseLeftMs(input);
  const released = new Set(
    [
      ...(promising.length < spareSlots ? exempt : []),
      ...(pauseMs > 0 ? [] : [...unlimited, ...release(admitted, free - dials.length, input)]),
    ].filter((target) => !awaitsProof(target, promising, input)),
  );
  const held = planned.filter((target) => !target.connection && !released.has(target));

  const replan = (target: PeerTarget): PeerTarget => {
    if (target.connection && use.validators.includes(target.connection)) return { ...target, planned: true };
    const isCut = isWanted(target) && isMissing(target) && !planned.includes(target);
    return isCut ? { ...target, planned: false } : target;
  };
  return {
    targets: targets.map(replan),
    held: new Set(held.map(({ peer }) => peer.peerString)),
    // decideDelay follows the handshakes that a target may wait for.
    dueIn: Math.min(...[pauseMs, headStartLeftMs(input)].filter((ms) => held.length > 0 && ms > 0)),
  };
}

/** True if Core lacks a connection with a validator that is not planned, and is or may be in its quorum set. */
export function omitsMembers(targets: readonly PeerTarget[], { snapshot }: SlotsInput): boolean {
  const { core, roster } = snapshot;
  const covered = new Set(
    targets.flatMap((target) => (target.planned || !isMissing(target) ? target.peer.peerString : [])),
  );
  return [...roster.standings].some(
    ([peerString, { isMember }]) =>
      !covered.has(peerString) && (isMember || !core.quorum || !roster.nodeIds.has(peerString)),
  );
}
