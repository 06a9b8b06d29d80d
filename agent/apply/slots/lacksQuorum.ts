import { type CoreInfo, maxLedgerAgeSeconds } from "../../../lib/contract/status/AgentStatus.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** Core closes a ledger about every 5 s. It says `Synced!` for another half minute after its last one. */
const stalledAfterSeconds = 10;

/** Milliseconds until Core counts as stalled, unless it closes a ledger. */
export function stallsInMs({ ledgerAgeSeconds }: CoreInfo): number {
  return (stalledAfterSeconds - ledgerAgeSeconds) * 1_000;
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
  return ledgerNumber <= 1 || stallsInMs(info.value) <= 0 || isFromEarlierRun;
}

/** The ledger after one that the agent has seen is due within this time. */
const nextLedgerMs = 6_000;

/**
 * As lacksQuorum, but false while the next ledger may still come on time. Core counts a ledger's age from its
 * nomination, so after a slow round it was 10 s old only 4 s after it had closed (seen on 27.1.0).
 */
export function surelyLacksQuorum(input: SlotsInput): boolean {
  const { history, now, snapshot } = input;
  if (!lacksQuorum(input)) return false;
  const { info } = snapshot.core;
  if (!info.ok || info.value.state !== "Synced!" || stallsInMs(info.value) > 0) return true;
  const seenForMs = now - (history.slots.ledger?.seenAt ?? now);
  return info.value.ledgerAgeSeconds >= maxLedgerAgeSeconds || seenForMs >= nextLedgerMs;
}
