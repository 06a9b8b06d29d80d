export interface TokenRate {
  /** The bucket's capacity. */
  readonly burst: number;
  /** Milliseconds that it takes to refill one token. */
  readonly interval: number;
}

/**
 * A rate limit, like Go's golang.org/x/time/rate. The bucket starts full. It never waits: callers pass the monotonic
 * time in milliseconds, and decide whether to drop or to delay their work.
 */
export class TokenBucket {
  readonly #rate: TokenRate;
  #tokens: number;
  #countedAt = -Infinity;

  constructor(rate: TokenRate) {
    this.#rate = rate;
    this.#tokens = rate.burst;
  }

  /** The available tokens, including fractions. Negative while the bucket is in debt. */
  tokens(now: number): number {
    const { burst, interval } = this.#rate;
    return Math.min(burst, this.#tokens + (now - this.#countedAt) / interval);
  }

  isFull(now: number): boolean {
    return this.tokens(now) === this.#rate.burst;
  }

  /** Milliseconds until a whole token is available; 0 if one is. */
  untilAvailable(now: number): number {
    return Math.max(0, (1 - this.tokens(now)) * this.#rate.interval);
  }

  /** Takes tokens, even if too few are available. Returns the milliseconds until that debt is paid; 0 without debt. */
  take(now: number, count = 1): number {
    this.#tokens = this.tokens(now) - count;
    this.#countedAt = now;
    return Math.max(0, -this.#tokens * this.#rate.interval);
  }
}
