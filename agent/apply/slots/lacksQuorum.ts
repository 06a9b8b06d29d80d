import type { CoreInfo } from "../../../lib/contract/status/AgentStatus.ts";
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
export function lacksQuorum({ snapshot, wallTime }: Pick<SlotsInput, "snapshot" | "wallTime">): boolean {
  const { info } = snapshot.core;
  if (!info.ok) return true;
  const { ledgerAgeSeconds, ledgerNumber, startedOn, state } = info.value;
  if (state !== "Synced!") return state !== "Catching up";
  const isFromEarlierRun = wallTime - ledgerAgeSeconds * 1_000 < Date.parse(startedOn);
  return ledgerNumber <= 1 || stallsInMs(info.value) <= 0 || isFromEarlierRun;
}
