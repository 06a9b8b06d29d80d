import { backoffDelay } from "../../runtime/backoffDelay.ts";
import { OperationalError } from "../../runtime/exitCodes.ts";
import type { Random } from "../../runtime/Random.ts";

/** This candidate can't do the leader's work for now and should not try to lead for this long. */
export class StandAsideError extends OperationalError {
  override readonly name: string = "StandAsideError";
  readonly milliseconds: number;

  constructor(message: string, milliseconds: number, options?: ErrorOptions) {
    super(message, options);
    this.milliseconds = milliseconds;
  }
}

/** The abort reason of a term's signal. */
export class TermEndedError extends OperationalError {
  override readonly name = "TermEndedError";
}

/** Why a term of leadership ended. */
export type TenureEnd =
  /** The elector was asked to stop. */
  | { readonly reason: "asked" }
  /** The elector was asked to stop, but the work did not end in time. */
  | { readonly reason: "abandoned" }
  /** No renewal was confirmed within renewDeadline. */
  | { readonly reason: "overdue" }
  /** The Lease was deleted, or its epoch was edited. */
  | { readonly reason: "missing" | "edited" }
  /** Another candidate holds the Lease. An empty holder means that someone freed it. */
  | { readonly reason: "taken"; readonly holder: string }
  /** The work ended without being asked to. */
  | { readonly reason: "finished" }
  /** The work failed. */
  | { readonly reason: "failed"; readonly error: unknown };

const retry = { initial: 1000, maximum: 15_000 };

/** Milliseconds of leading after which the backoff starts over. */
const goodTerm = 60_000;

/** Delays a leader whose work ended or failed before it tries to lead again. */
export class TermBackoff {
  readonly #random: Random;
  #failedTerms = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Milliseconds to wait, at least as long as a StandAsideError asks for. `lasted` is how long the term was, in
   * milliseconds.
   */
  delay(end: TenureEnd, lasted: number): number {
    if (lasted >= goodTerm) this.#failedTerms = 0;
    const delay = backoffDelay(retry, this.#failedTerms, this.#random);
    this.#failedTerms += 1;
    const standsAside = end.reason === "failed" && end.error instanceof StandAsideError;
    return standsAside ? Math.max(delay, end.error.milliseconds) : delay;
  }
}
