import { isDeepStrictEqual } from "node:util";
import type { ObservedLease } from "./decideElection.ts";
import type { Lease } from "./Lease.ts";

/**
 * The next observation. The time restarts only if the spec changed, so that an edited label does not extend a dead
 * leader's term. The latest resourceVersion is kept for the next write.
 */
export function observeLease(
  previous: ObservedLease | undefined,
  lease: Lease | undefined,
  now: number,
): ObservedLease {
  if (!lease) return previous && !previous.lease ? previous : { since: now };
  const same = previous?.lease !== undefined && isDeepStrictEqual(previous.lease.spec, lease.spec);
  return { lease, since: same ? previous.since : now };
}
