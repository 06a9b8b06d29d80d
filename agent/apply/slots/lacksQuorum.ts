import { type CoreInfo, maxLedgerAgeSeconds } from "../../../lib/contract/status/AgentStatus.ts";
import type { CoreObservation } from "../observe/observeCore.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** Core closes a ledger about every 5 s. It says `Synced!` for another half minute after its last one. */
const stalledAfterSeconds = 10;

function isOverdue({ ledgerAgeSeconds }: CoreInfo): boolean {
  return ledgerAgeSeconds >= stalledAfterSeconds;
}

/**
 * True if Core does not hear its quorum: it has lost it, or has closed no ledger since its start. A Core that catches up
 * has old ledgers, but follows the network (recorded: d_catchup, 27.1.0).
 */
export function lacksQuorum({
  history,
  snapshot,
  wallTime,
}: Pick<SlotsInput, "history" | "snapshot" | "wallTime">): boolean {
  const { info } = snapshot.core;
  if (!info.ok) return true;
  const { ledgerAgeSeconds, ledgerNumber, startedOn, state } = info.value;
  if (state !== "Synced!") return state !== "Catching up";
  // The wall clock may have been set back since Core's start. Once Core has been healthy, it is not needed.
  const uptimeMs = wallTime - Date.parse(startedOn);
  const isFromEarlierRun = !history.slots.hadQuorum && uptimeMs >= 0 && uptimeMs < ledgerAgeSeconds * 1_000;
  return ledgerNumber <= 1 || isOverdue(info.value) || isFromEarlierRun;
}

/** The ledger after one that the agent has seen is due within this time. */
const nextLedgerMs = 6_000;

/**
 * As lacksQuorum, but false while the next ledger may still come on time. Core counts a ledger's age from its
 * nomination, so after a slow round it was 10 s old only 4 s after it had closed (seen on 27.1.0).
 */
export function hasStalled(input: SlotsInput): boolean {
  const { history, now, snapshot } = input;
  if (!lacksQuorum(input)) return false;
  const { info } = snapshot.core;
  if (!info.ok || info.value.state !== "Synced!" || !isOverdue(info.value)) return true;
  const seenForMs = now - (history.slots.ledger?.seenAt ?? now);
  return info.value.ledgerAgeSeconds >= maxLedgerAgeSeconds || seenForMs >= nextLedgerMs;
}

/** Core's first dials come 2 s after its start (OverlayManagerImpl::start, v27.1.0). */
const headStartMs = 3_000;

/** A starting Core gets this long to find its quorum. */
const startGraceMs = 15_000;

/** Milliseconds until Core has made its first dials; 0 or less once it has. */
export function headStartLeftMs({ history, now }: SlotsInput): number {
  return history.slots.ableSince + headStartMs - now;
}

/** True if Core has just started, and has not had its quorum yet. */
export function isStarting({ history: { slots }, now }: SlotsInput): boolean {
  return !slots.hadQuorum && now - slots.ableSince < startGraceMs;
}

/** True if Core has stalled, and its start does not explain that. */
export function isCutOff(input: SlotsInput): boolean {
  return !isStarting(input) && hasStalled(input);
}

/** True if Core is connected to its whole quorum set, so that no further dial can help it. */
export function hasAllMembers({ connections, quorum }: CoreObservation): boolean {
  const ids = new Set([quorum?.nodeId, ...connections.map(({ id }) => id)]);
  return quorum !== undefined && [...quorum.members].every((id) => ids.has(id));
}
