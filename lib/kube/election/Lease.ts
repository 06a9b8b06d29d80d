import type { V1Lease, V1LeaseSpec } from "@kubernetes/client-node";
import { type KubeObject, microTime, type Wire } from "../KubeObject.ts";

export type LeaseSpec = Wire<V1LeaseSpec>;

export type Lease = KubeObject & Wire<V1Lease>;

interface LeaseClaim {
  readonly identity: string;
  /** Milliseconds. */
  readonly leaseDuration: number;
  /** Wall clock in milliseconds, for people who read the Lease. */
  readonly now: number;
}

/**
 * An empty entry makes the server drop managedFields and stop tracking them (apimachinery, managedfields:
 * decodeLiveOrNew and skipNonApplied). They are half of a Lease's bytes, and every candidate receives every renewal.
 */
const resetManagedFields = [{}];

/**
 * The Lease as its holder writes it to acquire or renew it. leaseTransitions grows by one only if the holder changes,
 * even if the Lease was free: it is the epoch that fences the holder's writes.
 */
export function heldLease(lease: Lease, claim: LeaseClaim): Lease {
  const { metadata, spec } = lease;
  const renewed = spec?.holderIdentity === claim.identity;
  const time = microTime(claim.now);
  return {
    ...lease,
    metadata: metadata.managedFields ? { ...metadata, managedFields: resetManagedFields } : metadata,
    spec: {
      ...spec,
      holderIdentity: claim.identity,
      leaseDurationSeconds: Math.ceil(claim.leaseDuration / 1000),
      acquireTime: renewed ? (spec.acquireTime ?? time) : time,
      renewTime: time,
      leaseTransitions: (spec?.leaseTransitions ?? 0) + (renewed ? 0 : 1),
    },
  };
}

/**
 * The Lease as its holder releases it: free, with a duration of one second and the same leaseTransitions (client-go,
 * `release`).
 */
export function releasedLease(lease: Lease, now: number): Lease {
  const time = microTime(now);
  return {
    ...lease,
    spec: {
      ...lease.spec,
      holderIdentity: "",
      leaseDurationSeconds: 1,
      acquireTime: time,
      renewTime: time,
    },
  };
}
