import { backoffDelay } from "../../runtime/backoffDelay.ts";
import { ApiError } from "../ApiError.ts";
import { decideElection, type ElectionDecision, type ObservedLease } from "./decideElection.ts";
import { pause } from "./electionTiming.ts";
import type { Lease } from "./Lease.ts";
import type { StandbyOptions } from "./Standby.ts";

export interface CandidacyOptions extends StandbyOptions {
  /** Create the Lease if it is missing. */
  readonly create: boolean;
  readonly observed: () => ObservedLease | undefined;
}

/** The Lease was acquired. */
export interface Victory {
  readonly lease: Lease;
  /** When the successful request was sent, in monotonic milliseconds. */
  readonly sentAt: number;
}

type Chance = Extract<ElectionDecision, { readonly action: "take" }> | { readonly action: "create" };

/** Backoff in milliseconds while the API fails. */
const retry = { initial: 1000, maximum: 15_000 };
/** This many conflicts in a row are retried at once; further ones wait for the backoff. */
const quickConflicts = 3;

/** A candidate waits until the Lease can be taken, then tries to take the version it saw. */
export class Candidacy {
  readonly #options: CandidacyOptions;
  #failures = 0;
  /** When the Lease was last read, in monotonic milliseconds. */
  #lookedAt = -Infinity;

  constructor(options: CandidacyOptions) {
    this.#options = options;
  }

  /**
   * Resolves once this candidate holds the Lease, or with undefined once it should no longer be a candidate. Never
   * returns during a write, which could make it the holder of a Lease that nobody renews. Rejects when the signal
   * aborts.
   */
  async run(signal: AbortSignal): Promise<Victory | undefined> {
    for (;;) {
      const chance = await this.#chance(signal);
      if (!chance) return undefined;
      const victory = await this.#reach(chance, signal);
      if (victory) return victory;
    }
  }

  async #chance(signal: AbortSignal): Promise<Chance | undefined> {
    const { changed, clock, heartbeat, random, isCandidate, timing } = this.#options;
    for (let ready = false; ;) {
      heartbeat?.beat();
      if (!isCandidate()) return undefined;
      const decision = this.#decide();
      if (decision.action === "wait" || decision.action === "follow") {
        ready = false;
        const remaining = decision.action === "follow" ? decision.remaining : timing.leaseDuration;
        await changed.wait(clock, Math.min(remaining, timing.leaseDuration), signal);
        if (this.#shouldLookAgain()) await this.#lookAgain(signal);
      } else if (ready || (decision.action === "take" && decision.reason === "own")) {
        return decision;
      } else {
        ready = true;
        await clock.sleep(random.next() * timing.jitter, signal);
      }
    }
  }

  /** Reads a missing Lease now and then: if only a read has missed it, the watch does not show it again. */
  #shouldLookAgain(): boolean {
    const { clock, observed, timing } = this.#options;
    const last = observed();
    const isMissing = last !== undefined && !last.lease;
    return isMissing && clock.monotonic() - this.#lookedAt >= timing.leaseDuration;
  }

  #decide(): ElectionDecision | Chance {
    const { clock, create, identity, log, observed, timing } = this.#options;
    const decision = decideElection(observed(), identity, timing.leaseDuration, clock.monotonic());
    if (decision.action !== "wait" || decision.reason !== "missing") return decision;
    log.missing();
    return create ? { action: "create" } : decision;
  }

  async #reach(chance: Chance, signal: AbortSignal): Promise<Victory | undefined> {
    const { client, clock, log, timing } = this.#options;
    const sentAt = clock.monotonic();
    try {
      const lease = await (chance.action === "take"
        ? client.hold(chance.lease, signal)
        : client.create(signal));
      this.#failures = 0;
      if (clock.monotonic() - sentAt >= timing.renewDeadline) return undefined;
      log.acquired(chance.action === "take" ? chance.reason : "created", lease.spec?.leaseTransitions ?? 0);
      return { lease, sentAt };
    } catch (error) {
      signal.throwIfAborted();
      await this.#missed(error, signal);
      return undefined;
    }
  }

  /** After a conflict, the Lease has changed: read it again. Other errors are retried after the backoff. */
  async #missed(error: unknown, signal: AbortSignal): Promise<void> {
    if (!(error instanceof ApiError)) throw error;
    const changed = error.status === 409 || error.status === 404;
    if (!changed) this.#options.log.failed(error);
    if (!changed || this.#failures >= quickConflicts) await this.#pause(error.retryAfter, signal);
    this.#failures += 1;
    if (changed) await this.#lookAgain(signal);
  }

  async #lookAgain(signal: AbortSignal): Promise<void> {
    this.#lookedAt = this.#options.clock.monotonic();
    try {
      this.#options.observe(await this.#options.client.get(signal));
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      this.#options.log.failed(error);
      await this.#pause(error.retryAfter, signal);
    }
  }

  async #pause(retryAfter: number | undefined, signal: AbortSignal): Promise<void> {
    const delay = backoffDelay(retry, this.#failures, this.#options.random);
    await pause(Math.max(delay, retryAfter ?? 0), this.#options, signal);
  }
}
