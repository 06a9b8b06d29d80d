import { backoffDelay } from "../../runtime/backoffDelay.ts";
import { sleepWithHeartbeat } from "../../runtime/sleepWithHeartbeat.ts";
import { ApiError } from "../ApiError.ts";
import { decideElection, type ElectionDecision, type ObservedLease } from "./decideElection.ts";
import type { Lease } from "./Lease.ts";
import type { StandbyOptions } from "./Standby.ts";

export interface CandidacyOptions extends StandbyOptions {
  /** Create the Lease if it is missing. */
  readonly create: boolean;
  readonly observed: () => ObservedLease | undefined;
}

/** The result of acquiring the Lease. */
export interface Acquisition {
  readonly lease: Lease;
  /** When the successful request was sent, in monotonic milliseconds. */
  readonly sentAt: number;
}

type Attempt = Extract<ElectionDecision, { readonly action: "take" }> | { readonly action: "create" };

/** Backoff in milliseconds while the API fails. */
const retryMs = { initial: 1000, maximum: 15_000 };
/** This many conflicts in a row are retried at once; further ones wait for the backoff. */
const quickConflicts = 3;

/** Acquires the Lease, like client-go's `acquire`: waits until it is available, then updates the observed version. */
export class Candidacy {
  readonly #options: CandidacyOptions;
  #failures = 0;
  /** When the Lease was last read, in monotonic milliseconds. */
  #readAt = -Infinity;

  constructor(options: CandidacyOptions) {
    this.#options = options;
  }

  /**
   * Resolves once this candidate holds the Lease, or with undefined once it should no longer be a candidate. Never
   * returns during a write, which could make it the holder of a Lease that nobody renews. Rejects when the signal
   * aborts.
   */
  async run(signal: AbortSignal): Promise<Acquisition | undefined> {
    for (;;) {
      const attempt = await this.#waitUntilAvailable(signal);
      if (!attempt) return undefined;
      const acquisition = await this.#tryAcquire(attempt, signal);
      if (acquisition) return acquisition;
    }
  }

  /** Waits until the Lease can be taken or created. Undefined if this process should no longer be a candidate. */
  async #waitUntilAvailable(signal: AbortSignal): Promise<Attempt | undefined> {
    const { changed, clock, heartbeat, random, isCandidate, timing } = this.#options;
    for (let ready = false; ;) {
      heartbeat?.beat();
      if (!isCandidate()) return undefined;
      const decision = this.#decide();
      if (decision.action === "wait" || decision.action === "follow") {
        ready = false;
        const remaining = decision.action === "follow" ? decision.remaining : timing.leaseDuration;
        await changed.wait(clock, Math.min(remaining, timing.leaseDuration), signal);
        if (this.#shouldReread()) await this.#reread(signal);
      } else if (ready || (decision.action === "take" && decision.reason === "own")) {
        return decision;
      } else {
        ready = true;
        await clock.sleep(random.next() * timing.jitter, signal);
      }
    }
  }

  /** A missing Lease is read again periodically. If only a read missed it, the watch will not deliver it again. */
  #shouldReread(): boolean {
    const { clock, observed, timing } = this.#options;
    const last = observed();
    const isMissing = last !== undefined && !last.lease;
    return isMissing && clock.monotonic() - this.#readAt >= timing.leaseDuration;
  }

  #decide(): ElectionDecision | Attempt {
    const { clock, create, identity, log, observed, timing } = this.#options;
    const decision = decideElection(observed(), identity, timing.leaseDuration, clock.monotonic());
    if (decision.action !== "wait" || decision.reason !== "missing") return decision;
    log.missing();
    return create ? { action: "create" } : decision;
  }

  async #tryAcquire(attempt: Attempt, signal: AbortSignal): Promise<Acquisition | undefined> {
    const { client, clock, log, timing } = this.#options;
    const sentAt = clock.monotonic();
    try {
      const lease = await (attempt.action === "take"
        ? client.hold(attempt.lease, signal)
        : client.create(signal));
      this.#failures = 0;
      if (clock.monotonic() - sentAt >= timing.renewDeadline) return undefined;
      log.acquired(attempt.action === "take" ? attempt.reason : "created", lease.spec?.leaseTransitions ?? 0);
      return { lease, sentAt };
    } catch (error) {
      signal.throwIfAborted();
      await this.#handleFailure(error, signal);
      return undefined;
    }
  }

  /** After a conflict, the Lease has changed: read it again. Other errors are retried after the backoff. */
  async #handleFailure(error: unknown, signal: AbortSignal): Promise<void> {
    if (!(error instanceof ApiError)) throw error;
    const changed = error.status === 409 || error.status === 404;
    if (!changed) this.#options.log.failed(error);
    if (!changed || this.#failures >= quickConflicts) await this.#backOff(error.retryAfter, signal);
    this.#failures += 1;
    if (changed) await this.#reread(signal);
  }

  async #reread(signal: AbortSignal): Promise<void> {
    this.#readAt = this.#options.clock.monotonic();
    try {
      this.#options.observe(await this.#options.client.get(signal));
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      this.#options.log.failed(error);
      await this.#backOff(error.retryAfter, signal);
    }
  }

  async #backOff(retryAfter: number | undefined, signal: AbortSignal): Promise<void> {
    const delay = backoffDelay(retryMs, this.#failures, this.#options.random);
    await sleepWithHeartbeat(Math.max(delay, retryAfter ?? 0), this.#options, signal);
  }
}
