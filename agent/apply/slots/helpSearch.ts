import { addressFault } from "../../../lib/contract/ipv4.ts";
import type { Answer } from "../../core/Question.ts";
import { needsRoom } from "../identify/quorumNeed.ts";
import { hasAllMembers, hasHadItsChance } from "./giveBack.ts";
import { stallsInMs, surelyLacksQuorum } from "./lacksQuorum.ts";
import { headStartMs } from "./leaveRoom.ts";
import type { Call, SearchStep } from "./SearchStep.ts";
import type { SlotsInput } from "./SlotsInput.ts";
import { type SlotUse, uncalledLimit } from "./slotUse.ts";

interface Help {
  readonly step?: SearchStep;
  /** The addresses that must answer before they are dialed. */
  readonly sought: readonly string[];
  /** Milliseconds until this may change, or Infinity. */
  readonly dueIn: number;
}

/** The most addresses that the agent tries. Among many more, the validators hardly delay Core's own picks. */
const maxCandidates = 8;

/** For the handshake of one dial, before the next step. */
const dialPauseMs = 1_000;

/** Between two reconciles while Core has a single outside peer, which it would replace within its tick of 3 s. */
const watchMs = 2_000;

/** True if Core has fewer outside peers than it would have found alone, and needs one. */
function isHindered({ outside }: SlotUse, input: SlotsInput): boolean {
  const { history, now, snapshot } = input;
  const isCertain = snapshot.roster.need === "outside";
  // Before its first tick, the harm is that Core may give all of its slots to validators.
  if (now < history.slots.ableSince + headStartMs)
    return isCertain && outside.length === 0 && snapshot.peering.others.length >= uncalledLimit;
  if (isCertain && outside.length === 0) return true;
  return outside.length < uncalledLimit && hasHadItsChance(input) && surelyLacksQuorum(input);
}

/** The addresses that Core knows, and that are neither a validator's nor in use. */
function findCandidates({ history, settings, snapshot }: SlotsInput): readonly string[] {
  const { core, peering, targets } = snapshot;
  const taken = new Set([
    ...core.connections.map(({ address }) => address),
    ...targets.flatMap(({ addresses }) => addresses),
    ...(peering.chosen?.peers.map(({ peerString }) => peerString) ?? []),
  ]);
  const isUsable = (address: string): boolean => {
    const [ip = ""] = address.split(":");
    return !taken.has(address) && ip !== settings.pod.ip && addressFault(ip) === undefined;
  };
  return history.slots.search.addresses.filter(isUsable).slice(0, maxCandidates);
}

/**
 * The candidates at which a further Core answers, members of the quorum set first. A dial to a silent one would double
 * Core's own backoff for it (computeBackoff in src/overlay/PeerManager.cpp, v27.1.0).
 */
function listDials(candidates: readonly string[], { snapshot }: SlotsInput): readonly SearchStep[] {
  const { core, outsiders, roster } = snapshot;
  const taken = new Set([
    core.quorum?.nodeId,
    ...core.connections.map(({ id }) => id),
    ...roster.nodeIds.values(),
  ]);
  const found = candidates.flatMap((address) => {
    const { failure, id } = outsiders.get(address) ?? {};
    if (id === undefined || failure !== undefined || taken.has(id)) return [];
    return [{ address, rank: core.quorum?.members.has(id) === true ? 0 : 1 }];
  });
  return found.toSorted((a, b) => a.rank - b.rank).map(({ address }) => ({ do: "search", address }));
}

/** The calls that can help now. Each waits until all candidates have been asked, since a dial is more direct. */
function listCalls(
  use: SlotUse,
  hasNoRoom: boolean,
  sought: readonly string[],
  input: SlotsInput,
): readonly Call[] {
  const { outsiders, roster } = input.snapshot;
  const isUnasked = ({ failure, id }: Answer = {}): boolean => failure === undefined && id === undefined;
  if (sought.some((address) => isUnasked(outsiders.get(address)))) return [];
  const calls: Call[] = isHindered(use, input) ? [{ do: "call", purpose: "ask" }] : [];
  const isCutOff = roster.need === "outside" && use.outside.length === 0 && use.outbound >= use.limit;
  return hasNoRoom || isCutOff ? [...calls, { do: "call", purpose: "hold" }] : calls;
}

/** Milliseconds until Core may be hindered without the agent's noticing. A Core that is not healthy is watched anyway. */
function watchInMs({ outside }: SlotUse, { history, now, snapshot }: SlotsInput): number {
  const { core, peering, roster } = snapshot;
  const earlyForMs = history.slots.ableSince + headStartMs - now;
  if (earlyForMs > 0) return earlyForMs;
  if (outside.length > uncalledLimit || !core.info.ok || peering.health.verdict !== "healthy")
    return Infinity;
  const isLast = outside.length === 1 && roster.need === "outside";
  return isLast ? watchMs : Math.max(watchMs, stallsInMs(core.info.value));
}

/**
 * Makes up for the validators in Core's table. Core remembers every peer, and each tick picks at random among them, as
 * many as it has room for, connected ones included (RandomPeerSource::getRandomPeers, v27.1.0). Validators thus delay its
 * way to an outside peer, and end it once they fill its limit. So the agent dials the outside peers that Core knows. Core
 * does not tell private addresses; for these, the agent stays its inbound peer for a tick, which lifts its limit of three.
 * `hasNoRoom`: Core lacks its quorum, and the agent can't give it a slot back.
 */
export function helpSearch(use: SlotUse, hasNoRoom: boolean, input: SlotsInput): Help {
  const { history, now, snapshot } = input;
  const { core, peering, roster } = snapshot;
  const { search } = history.slots;
  if (!needsRoom(roster.need) || peering.others.length === 0) return { sought: [], dueIn: Infinity };
  if (use.outbound >= use.slots || hasAllMembers(core)) return { sought: [], dueIn: watchInMs(use, input) };

  const sought = isHindered(use, input) ? findCandidates(input) : [];
  const steps = [...listDials(sought, input), ...listCalls(use, hasNoRoom, sought, input)];
  const pausedUntilMs = search.lastDialAtMs + dialPauseMs;
  const waitsMs = steps.map((step) => Math.max(search.dueAtMs(step), pausedUntilMs) - now);
  const step = steps[waitsMs.findIndex((waitMs) => waitMs <= 0)];
  return { ...(step && { step }), sought, dueIn: Math.min(watchInMs(use, input), ...waitsMs) };
}
