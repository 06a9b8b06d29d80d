import { ringDistance } from "../choose/planDialing.ts";
import { haveFailed } from "../history/CoreAttempts.ts";
import { isRefused, isWanted, type PeerTarget } from "../identify/PeerTarget.ts";
import { needsRoom } from "../identify/quorumNeed.ts";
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

/**
 * Core's first dials come 2 s after its start (OverlayManagerImpl::start, v27.1.0), and the agents of other validators
 * notice a new Core within a second.
 */
export const headStartMs = 3_000;

/** Between reconciles while a dial waits for the end of another. */
const handshakePaceMs = 250;

function isLastResort({ peer }: PeerTarget, { snapshot }: SlotsInput): boolean {
  return snapshot.roster.standings.get(peer.peerString)?.isLastResort ?? true;
}

/** True if a dial will probably fail. Such a peer is still dialed and reported, but keeps no slot from another. */
function isDoubtful({ addresses, peer }: PeerTarget, { history, now, snapshot }: SlotsInput): boolean {
  const attempts = history.attempts.at(addresses);
  const isSilent = snapshot.roster.standings.get(peer.peerString)?.isSilent === true;
  return isSilent || addresses.length === 0 || (attempts !== undefined && haveFailed(attempts, now));
}

/**
 * The next validator on the ring, then static peers, which never call, then the others clockwise. If each agent goes
 * this way, the fleet is connected, each Core gets called, and few pairs spend a dial on both sides.
 */
function inDialOrder(targets: readonly PeerTarget[], { snapshot }: SlotsInput): readonly PeerTarget[] {
  const distanceOf = ringDistance(snapshot.peering.self);
  const clockwise = targets.toSorted((a, b) => distanceOf(a.peer) - distanceOf(b.peer));
  const statics = clockwise.filter(({ peer }) => peer.nodeType === "External");
  const validators = clockwise.filter(({ peer }) => peer.nodeType !== "External");
  return [...validators.slice(0, 1), ...statics, ...validators.slice(1)];
}

/** The unconnected ones of a group that get the free slots. The first of the group keeps its slot while it is down. */
function admit(group: readonly PeerTarget[], free: number, input: SlotsInput): readonly PeerTarget[] {
  const ordered = inDialOrder(group, input);
  const missing = ordered.filter(({ connection }) => connection?.authenticated !== true);
  const hopeful = missing.filter(
    (target) => (target === ordered[0] && !isRefused(target)) || !isDoubtful(target, input),
  );
  return hopeful.length < free ? missing : hopeful.slice(0, Math.max(0, free));
}

/** How many more connections the agent may ask for now. */
function openDials(
  admitted: readonly PeerTarget[],
  use: SlotUse,
  input: SlotsInput,
  isEarly: boolean,
): number {
  const underWay = admitted.filter(({ connection }) => connection?.direction === "outbound").length;
  // One inbound peer raises Core's limit, so the others get a moment to call.
  const awaitsCall = isEarly && !use.hasInbound && input.snapshot.roster.need === "outside";
  return (awaitsCall ? 1 : use.budget) - use.ours.length - underWay;
}

/**
 * Keeps the agent's dials within its budget, unless Core's quorum set is all listed. Validators of other namespaces
 * outside that set get the slots that are left, and only after Core's own first dials. If the set only seems to be
 * listed, the budget holds for these alone.
 */
export function leaveRoom(targets: readonly PeerTarget[], use: SlotUse, input: SlotsInput): Allocation {
  const { history, now, snapshot } = input;
  const { need } = snapshot.roster;
  if (need === "listed") return { targets, held: new Set(), dueIn: Infinity };

  const { first = [], last = [] } = Object.groupBy(targets.filter(isWanted), (target) =>
    isLastResort(target, input) ? "last" : "first",
  );
  const isMissing = ({ connection }: PeerTarget): boolean => connection?.authenticated !== true;
  const free = use.budget - use.ours.length;
  const limited = needsRoom(need) ? [...first, ...last] : last;
  const admitted = [
    ...(needsRoom(need) ? admit(first, free, input) : []),
    ...admit(last, free - first.filter(isMissing).length, input),
  ];

  const earlyForMs = needsRoom(need) ? history.slots.ableSince + headStartMs - now : 0;
  const waiting = admitted.filter(({ connection }) => !connection);
  const ready = waiting.filter((target) => earlyForMs <= 0 || !isLastResort(target, input));
  const hopeful = ready.filter((target) => !isDoubtful(target, input));
  const open = openDials(admitted, use, input, earlyForMs > 0);
  // One step is one dial, and the next reconcile counts it.
  const released = open <= 0 ? [] : hopeful.length > 0 ? hopeful.slice(0, open) : ready;
  const held = waiting.filter((target) => !released.includes(target));

  const replan = (target: PeerTarget): PeerTarget => {
    const { connection } = target;
    if (connection && use.ours.includes(connection)) return { ...target, planned: true };
    const isCut = isMissing(target) && limited.includes(target) && !admitted.includes(target);
    return isCut ? { ...target, planned: false } : target;
  };
  return {
    targets: targets.map(replan),
    held: new Set(held.map(({ peer }) => peer.peerString)),
    dueIn: held.length > 0 ? handshakePaceMs : Infinity,
  };
}
