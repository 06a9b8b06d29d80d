import type { BackoffPolicy } from "../../runtime/backoffDelay.ts";
import type { ApiError } from "../ApiError.ts";

/** Maximum milliseconds from the start of a list that times out to the next list. */
const slowestRoundMs = 40_000;

/**
 * How long the server has for each page of a list. The time doubles after a timeout: a large collection may need
 * it, and repeating a canceled list costs the server more.
 */
export class PageDeadline {
  /** The longest deadline in milliseconds, which is also how long a lost answer delays the next list. */
  static readonly longest = 30_000;
  milliseconds = 10_000;

  extend(): void {
    this.milliseconds = Math.min(PageDeadline.longest, 2 * this.milliseconds);
  }

  /** The backoff after a failure. After a timeout, a longer deadline shortens it. */
  retryPolicy(failure: ApiError | undefined): BackoffPolicy {
    const waited = failure?.reason === "Timeout" ? this.milliseconds : 0;
    return { initial: 1_000, maximum: Math.min(30_000, slowestRoundMs - waited) };
  }
}
