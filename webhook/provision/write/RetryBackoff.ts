import { backoffDelay } from "../../../lib/runtime/backoffDelay.ts";
import type { Random } from "../../../lib/runtime/Random.ts";

const initialMs = 500;

const slowestMs = 30_000;

interface Failures {
  readonly count: number;
  /** Monotonic milliseconds. */
  readonly due: number;
}

/** Exponential backoff for each key, up to 30 s, as in client-go's workqueue. Times are monotonic milliseconds. */
export class RetryBackoff {
  readonly #random: Random;
  readonly #failures = new Map<string, Failures>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** True unless the key waits for its next attempt. */
  isDue(key: string, now: number): boolean {
    return (this.#failures.get(key)?.due ?? now) <= now;
  }

  /** `atLeast` is the server's Retry-After; `maximum` bounds the backoff. Both in milliseconds. */
  failed(key: string, now: number, atLeast = 0, maximum = slowestMs): void {
    const count = this.#failures.get(key)?.count ?? 0;
    const delay = Math.max(backoffDelay({ initial: initialMs, maximum }, count, this.#random), atLeast);
    this.#failures.set(key, { count: count + 1, due: now + delay });
  }

  forget(key: string): void {
    this.#failures.delete(key);
  }

  /** Forgets all other keys. */
  retain(keys: ReadonlySet<string>): void {
    for (const key of this.#failures.keys()) if (!keys.has(key)) this.#failures.delete(key);
  }

  /** Milliseconds until the next attempt is due, except for keys that wait for something else; Infinity without any. */
  untilNext(now: number, except: ReadonlySet<string> = new Set()): number {
    const due = [...this.#failures].flatMap(([key, failures]) => (except.has(key) ? [] : failures.due));
    return Math.max(0, Math.min(Infinity, ...due) - now);
  }
}
