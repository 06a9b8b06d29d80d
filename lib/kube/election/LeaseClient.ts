import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../../runtime/Clock.ts";
import { NestedAbort } from "../../runtime/NestedAbort.ts";
import { ApiError } from "../ApiError.ts";
import type { KubeApi } from "../KubeApi.ts";
import type { ElectionTiming } from "./electionTiming.ts";
import { heldLease, type Lease, releasedLease } from "./Lease.ts";

export interface LeaseClientOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly lease: { readonly namespace: string; readonly name: string };
  readonly identity: string;
  readonly timing: ElectionTiming;
}

/**
 * Reads and writes the Lease for one candidate. Each write carries the resourceVersion of the Lease it is based on.
 *
 * A write may take as long as a leader has for a renewal. This also limits the write that acquires the Lease: with
 * slower writes, each term would end after a few seconds, and each term begins with lists of many objects.
 */
export class LeaseClient {
  readonly #options: LeaseClientOptions;
  /** Milliseconds for a write. */
  readonly #deadline: number;

  constructor(options: LeaseClientOptions) {
    this.#options = options;
    this.#deadline = options.timing.renewDeadline - options.timing.renewPeriod;
  }

  /** Undefined if the Lease does not exist. With `metadataOnly`, it has no spec and half of the bytes. */
  async get(signal: AbortSignal, metadataOnly = false): Promise<Lease | undefined> {
    const reference = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", ...this.#options.lease };
    try {
      const options = { signal, deadline: this.#deadline / 2, metadataOnly };
      return await this.#options.api.get<Lease>(reference, options);
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined;
      throw error;
    }
  }

  /**
   * Acquires or renews the Lease. If half of the deadline passes without an answer, it writes again. It still waits
   * for the first answer, which may be lost or only slow.
   */
  async hold(lease: Lease, signal: AbortSignal): Promise<Lease> {
    const held = this.#held(lease);
    const stop = new NestedAbort(signal);
    const first = this.#update(held, stop.signal);
    const second = this.#options.clock
      .sleep(this.#deadline / 2, stop.signal)
      .then(() => this.#updateAgain(held, stop.signal));
    try {
      return await Promise.race([first, second.catch(() => first)]);
    } finally {
      stop.abort();
      stop.release();
    }
  }

  /** Creates the Lease as its holder. */
  create(signal: AbortSignal): Promise<Lease> {
    const empty: Lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { ...this.#options.lease },
    };
    return this.#options.api.create(this.#held(empty), { signal, deadline: this.#deadline });
  }

  release(lease: Lease, signal: AbortSignal): Promise<Lease> {
    return this.#update(releasedLease(lease, this.#options.clock.now()), signal);
  }

  #update(lease: Lease, signal: AbortSignal): Promise<Lease> {
    return this.#options.api.update(lease, { signal, deadline: this.#deadline });
  }

  /** Renews the stored version if the first write took effect, and otherwise repeats that write. */
  async #updateAgain(held: Lease, signal: AbortSignal): Promise<Lease> {
    const stored = await this.get(signal);
    const tookEffect = stored && isDeepStrictEqual(stored.spec, held.spec);
    return this.#update(tookEffect ? this.#held(stored) : held, signal);
  }

  #held(lease: Lease): Lease {
    const { clock, identity, timing } = this.#options;
    return heldLease(lease, { identity, leaseDuration: timing.leaseDuration, now: clock.now() });
  }
}
