import type { Lease } from "./Lease.ts";

/** The Lease as this process last saw it. */
export interface ObservedLease {
  /** Absent if the Lease does not exist. */
  readonly lease?: Lease;
  /** When this process first saw this record, in monotonic milliseconds. */
  readonly since: number;
}

/** A manually edited record may block candidates for at most this many lease durations. */
const maxDurations = 3;

export type ElectionDecision =
  | { readonly action: "wait"; readonly reason: "unseen" | "missing" }
  /** The record expires in `remaining` milliseconds if it does not change. */
  | { readonly action: "follow"; readonly holder: string; readonly remaining: number }
  | { readonly action: "take"; readonly reason: "own" | "free" | "expired"; readonly lease: Lease };

/**
 * How long a record protects its holder: its own duration, as in client-go. It is at least our duration, so that a
 * lower edited value does not depose a healthy leader, and at most three times that.
 */
function protectedFor(lease: Lease, leaseDuration: number): number {
  const recorded = (lease.spec?.leaseDurationSeconds ?? 0) * 1000;
  return Math.min(Math.max(recorded, leaseDuration), maxDurations * leaseDuration);
}

/**
 * What a candidate does about the Lease it sees. Timestamps in the Lease are ignored, because clocks differ: a record
 * has expired if this process saw it unchanged for its duration by its own monotonic clock (client-go,
 * tools/leaderelection). A candidate that finds its own name takes the Lease at once, because its container restarted
 * in the same pod.
 */
export function decideElection(
  observed: ObservedLease | undefined,
  identity: string,
  leaseDuration: number,
  now: number,
): ElectionDecision {
  if (!observed) return { action: "wait", reason: "unseen" };
  const { lease, since } = observed;
  if (!lease) return { action: "wait", reason: "missing" };
  const holder = lease.spec?.holderIdentity ?? "";
  if (holder === "") return { action: "take", reason: "free", lease };
  if (holder === identity) return { action: "take", reason: "own", lease };
  const remaining = since + protectedFor(lease, leaseDuration) - now;
  if (remaining > 0) return { action: "follow", holder, remaining };
  return { action: "take", reason: "expired", lease };
}
