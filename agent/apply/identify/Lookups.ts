import { isDeepStrictEqual } from "node:util";
import { backoffDelay, type BackoffPolicy } from "../../../lib/runtime/backoffDelay.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { withDeadline } from "../../../lib/runtime/withDeadline.ts";

/** What is known of a key. */
export interface Answer<T> {
  /** The last result. Later failures don't remove it. */
  readonly value?: T;
  /** Why the last attempt failed; absent if it did not. */
  readonly failure?: string;
}

interface Entry<T> {
  readonly answer: Answer<T>;
  /** Consecutive failures. */
  readonly failures: number;
  /** In monotonic milliseconds. */
  readonly nextAt: number;
  /** When the last attempt began, if it failed, in monotonic milliseconds. */
  readonly failedAt?: number;
  /** When the unbroken series of results began, in monotonic milliseconds. */
  readonly since?: number;
}

interface LookupsOptions<T> {
  readonly clock: Clock;
  readonly random: Random;
  readonly lookUp: (key: string, signal: AbortSignal) => Promise<T>;
  /** Milliseconds for which a result is good. */
  readonly refresh: number;
  readonly retry: BackoffPolicy;
  /** Milliseconds for one attempt; 5 s by default. */
  readonly deadline?: number;
  /** Called when an answer changes. */
  readonly onChange: () => void;
}

/** Milliseconds to wait while there is no key. */
const idle = 3_600_000;

const unknown = { answer: {}, failures: 0, nextAt: -Infinity };

/** Looks up a changing set of keys, and refreshes the results. No key waits for another. */
export class Lookups<T> {
  readonly #options: LookupsOptions<T>;
  readonly #entries = new Map<string, Entry<T>>();
  /** Keys with an attempt under way. */
  readonly #running = new Set<string>();
  readonly #changed = new Notifier();
  /** In monotonic milliseconds. */
  #failuresValidFrom = -Infinity;

  constructor(options: LookupsOptions<T>) {
    this.#options = options;
  }

  /** Sets the keys to look up, and forgets all others. */
  want(keys: Iterable<string>): void {
    const wanted = new Set(keys);
    for (const key of this.#entries.keys()) if (!wanted.has(key)) this.#entries.delete(key);
    for (const key of wanted) {
      if (this.#entries.has(key)) continue;
      this.#entries.set(key, unknown);
      this.#changed.notify();
    }
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  get(key: string): Answer<T> {
    return this.#entries.get(key)?.answer ?? unknown.answer;
  }

  /** Repeats the failed attempts that began before this monotonic time, without waiting for their backoff. */
  expireFailures(before: number): void {
    if (before <= this.#failuresValidFrom) return;
    this.#failuresValidFrom = before;
    this.#changed.notify();
  }

  /** True from the expiry of the key's failure until a later attempt has ended. */
  isExpired(key: string): boolean {
    return (this.#entries.get(key)?.failedAt ?? Infinity) < this.#failuresValidFrom;
  }

  /** Since when the key has had results without a failure, in monotonic milliseconds; infinite if it has none. */
  since(key: string): number {
    return this.#entries.get(key)?.since ?? Infinity;
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    let failure: { readonly error: unknown } | undefined;
    for (;;) {
      let pause = idle;
      for (const [key, entry] of this.#entries) {
        if (this.#running.has(key)) continue;
        const left = entry.nextAt - clock.monotonic();
        if (left > 0 && !this.isExpired(key)) pause = Math.min(pause, left);
        else this.#start(key, entry, signal, (error) => (failure ??= { error }));
      }
      await this.#changed.wait(clock, pause, signal);
      if (failure) throw failure.error;
    }
  }

  /** A failed attempt is an answer. `onError` gets only the signal's reason, or what `onChange` throws. */
  #start(key: string, entry: Entry<T>, signal: AbortSignal, onError: (error: unknown) => void): void {
    this.#running.add(key);
    void this.#lookUp(key, entry, signal)
      .catch(onError)
      .finally(() => {
        this.#running.delete(key);
        this.#changed.notify();
      });
  }

  async #lookUp(key: string, entry: Entry<T>, signal: AbortSignal): Promise<void> {
    const { clock, deadline = 5_000, lookUp, random, refresh, retry } = this.#options;
    const { answer, failures, since } = entry;
    const startedAt = clock.monotonic();
    try {
      const value = await withDeadline(clock, deadline, signal, (inner) => lookUp(key, inner));
      const now = clock.monotonic();
      this.#store(key, { answer: { value }, failures: 0, nextAt: now + refresh, since: since ?? now });
    } catch (error) {
      signal.throwIfAborted();
      const failure = error instanceof Error ? error.message : String(error);
      // An early attempt leaves the backoff as it is.
      const backoff =
        startedAt < entry.nextAt
          ? { failures, nextAt: entry.nextAt }
          : { failures: failures + 1, nextAt: clock.monotonic() + backoffDelay(retry, failures, random) };
      this.#store(key, { answer: { ...answer, failure }, ...backoff, failedAt: startedAt });
    }
  }

  #store(key: string, entry: Entry<T>): void {
    const before = this.#entries.get(key);
    if (!before) return;
    this.#entries.set(key, entry);
    if (!isDeepStrictEqual(before.answer, entry.answer)) this.#options.onChange();
  }
}
