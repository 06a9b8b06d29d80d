import { backoffDelay } from "../../runtime/backoffDelay.ts";
import type { Random } from "../../runtime/Random.ts";
import { StepDownError } from "./StepDownError.ts";
import type { TermEnd } from "./TermEnd.ts";

const retryMs = { initial: 1000, maximum: 15_000 };

/** Milliseconds of leading after which the backoff starts over. */
const stableTermMs = 60_000;

/** Delays a leader whose work ended or failed before it tries to lead again. */
export class TermBackoff {
  readonly #random: Random;
  #failedTerms = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Milliseconds to wait, at least as long as a StepDownError asks for. `lasted` is how long the term was, in
   * milliseconds.
   */
  delay(end: TermEnd, lasted: number): number {
    if (lasted >= stableTermMs) this.#failedTerms = 0;
    const delay = backoffDelay(retryMs, this.#failedTerms, this.#random);
    this.#failedTerms += 1;
    const stepsDown = end.reason === "failed" && end.error instanceof StepDownError;
    return stepsDown ? Math.max(delay, end.error.milliseconds) : delay;
  }
}
