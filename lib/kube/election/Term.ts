import type { Clock } from "../../runtime/Clock.ts";
import type { Heartbeat } from "../../runtime/Heartbeat.ts";
import { NestedAbort } from "../../runtime/NestedAbort.ts";
import { Notifier } from "../../runtime/Notifier.ts";
import { DeadlineError, withDeadline } from "../../runtime/withDeadline.ts";
import { ApiError } from "../ApiError.ts";
import type { ElectionTiming } from "./electionTiming.ts";
import type { Lease } from "./Lease.ts";
import type { LeaseClient } from "./LeaseClient.ts";
import { type TermEnd, TermEndedError } from "./TermEnd.ts";

type Ownership =
  | { readonly kept: true; readonly lease: Lease }
  | { readonly kept: false; readonly reason: "missing" | "edited" }
  | { readonly kept: false; readonly reason: "taken"; readonly holder: string };

/**
 * Whether the stored Lease still belongs to the term that began with `held`: same object, holder and
 * leaseTransitions. Other fields may have been edited; the next renewal restores them.
 */
export function checkOwnership(stored: Lease | undefined, held: Lease): Ownership {
  if (!stored) return { kept: false, reason: "missing" };
  const holder = stored.spec?.holderIdentity ?? "";
  if (holder !== held.spec?.holderIdentity) return { kept: false, reason: "taken", holder };
  const sameObject = stored.metadata.uid === held.metadata.uid;
  const sameEpoch = stored.spec?.leaseTransitions === held.spec.leaseTransitions;
  return sameObject && sameEpoch ? { kept: true, lease: stored } : { kept: false, reason: "edited" };
}

interface TermOptions {
  readonly client: LeaseClient;
  readonly clock: Clock;
  readonly timing: ElectionTiming;
  /** The Lease as acquired, and when that request was sent (monotonic milliseconds). */
  readonly lease: Lease;
  readonly confirmedAt: number;
  readonly lead: (signal: AbortSignal) => Promise<void>;
  /** Called once when renewals start to fail. */
  readonly onFailure: (error: unknown) => void;
  /** Called when a renewal succeeds after failures. */
  readonly onRecovery: () => void;
  readonly heartbeat: Heartbeat | undefined;
}

/**
 * One term of leadership: the work runs while the Lease is renewed. Its signal aborts when the term is lost, at the
 * latest `renewDeadline` after the last confirmed renewal was *sent*. A process that was paused therefore finds its
 * term over when it wakes up.
 */
export class Term {
  readonly #options: TermOptions;
  readonly #renewNow = new Notifier();
  #lease: Lease;
  #confirmedAt: number;
  #failing = false;

  constructor(options: TermOptions) {
    this.#options = options;
    this.#lease = options.lease;
    this.#confirmedAt = options.confirmedAt;
  }

  /** The Lease as this term last wrote it. */
  get lease(): Lease {
    return this.#lease;
  }

  /** Renews now, because another client may have changed the Lease. */
  notify(): void {
    this.#renewNow.notify();
  }

  /**
   * Resolves once the term has ended *and* its work has settled. On shutdown, work that takes longer than
   * renewDeadline is abandoned. After a lost term, it waits as long as necessary: no new term starts while old work
   * may still run.
   */
  async run(signal: AbortSignal): Promise<TermEnd> {
    const stop = new NestedAbort(signal);
    const work = stop.signal;
    const working = this.#lead(work);
    const end = await Promise.race([working, this.#renew(work), this.#watchdog(work)]);
    stop.abort(new TermEndedError(`the term has ended: ${end.reason}`));
    stop.release();
    if (end.reason === "asked") return (await this.#drained(working)) ? end : { reason: "abandoned" };
    await working;
    return end;
  }

  /** Releases the Lease if this term still holds it. Resolves with true if it did. */
  async release(): Promise<boolean> {
    const { signal } = new AbortController();
    for (let attempt = 0; attempt < 2; attempt += 1) {
      try {
        await this.#options.client.release(this.#lease, signal);
        return true;
      } catch (error) {
        if (!(error instanceof ApiError && error.status === 409)) throw error;
        const ownership = checkOwnership(await this.#options.client.get(signal), this.#lease);
        if (!ownership.kept) return false;
        this.#lease = ownership.lease;
      }
    }
    return false;
  }

  async #lead(work: AbortSignal): Promise<TermEnd> {
    try {
      await this.#options.lead(work);
      return { reason: work.aborted ? "asked" : "finished" };
    } catch (error) {
      return work.aborted ? { reason: "asked" } : { reason: "failed", error };
    }
  }

  async #drained(working: Promise<unknown>): Promise<boolean> {
    const { clock, timing } = this.#options;
    try {
      await withDeadline(clock, timing.renewDeadline, new AbortController().signal, () => working);
      return true;
    } catch (error) {
      if (error instanceof DeadlineError) return false;
      throw error;
    }
  }

  async #watchdog(work: AbortSignal): Promise<TermEnd> {
    while (!work.aborted) {
      const left = this.#left();
      if (left <= 0) return { reason: "overdue" };
      await this.#options.clock.sleep(left, work).catch(() => undefined);
    }
    return { reason: "asked" };
  }

  /** Milliseconds until the last confirmed renewal expires. */
  #left(): number {
    const { clock, timing } = this.#options;
    return this.#confirmedAt + timing.renewDeadline - clock.monotonic();
  }

  async #renew(work: AbortSignal): Promise<TermEnd> {
    const { clock, heartbeat, timing } = this.#options;
    let next = this.#confirmedAt + timing.renewPeriod;
    try {
      for (;;) {
        await this.#renewNow.wait(clock, next - clock.monotonic(), work);
        heartbeat?.beat();
        const sentAt = clock.monotonic();
        const lost = await this.#renewOnce(sentAt, work);
        if (lost) return lost;
        next = sentAt + (this.#failing ? timing.retryPeriod : timing.renewPeriod);
      }
    } catch (error) {
      if (work.aborted) return { reason: "asked" };
      return { reason: "failed", error };
    }
  }

  /** Renews once; resolves with the reason if the term has ended. An answer after the deadline does not count. */
  async #renewOnce(sentAt: number, work: AbortSignal): Promise<TermEnd | undefined> {
    if (this.#left() <= 0) return { reason: "overdue" };
    try {
      this.#lease = await this.#options.client.hold(this.#lease, work);
      if (this.#left() <= 0) return { reason: "overdue" };
      this.#confirmedAt = sentAt;
      this.#recover();
      return undefined;
    } catch (error) {
      if (work.aborted || !(error instanceof ApiError)) throw error;
      if (error.status === 409 || error.status === 404) return this.#reread(work);
      this.#fail(error);
      return undefined;
    }
  }

  /** The stored Lease is not the last one written: an answer was lost, or another client edited or took the Lease. */
  async #reread(work: AbortSignal): Promise<TermEnd | undefined> {
    try {
      const ownership = checkOwnership(await this.#options.client.get(work), this.#lease);
      if (!ownership.kept) return ownership;
      this.#lease = ownership.lease;
      this.#renewNow.notify();
    } catch (error) {
      if (work.aborted || !(error instanceof ApiError)) throw error;
      this.#fail(error);
    }
    return undefined;
  }

  #fail(error: unknown): void {
    if (!this.#failing) this.#options.onFailure(error);
    this.#failing = true;
  }

  #recover(): void {
    if (this.#failing) this.#options.onRecovery();
    this.#failing = false;
  }
}
