import type { Clock } from "../../lib/runtime/Clock.ts";

interface Sleeper {
  readonly at: number;
  readonly order: number;
  readonly wake: () => void;
}

/** Runs all ready tasks before time advances. */
async function drain(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await new Promise<void>((resolve) => setImmediate(resolve));
}

/** A clock that only the test advances. Sleepers wake in order, and each sleeper's work runs before the next wakes. */
export class VirtualClock implements Clock {
  /** Difference between the wall clock and the monotonic one; may be changed at any time. */
  wallOffset = Date.UTC(2026, 0, 1);
  #time = 0;
  #order = 0;
  readonly #sleepers = new Set<Sleeper>();

  now(): number {
    return this.#time + this.wallOffset;
  }

  monotonic(): number {
    return this.#time;
  }

  sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(signal.reason as Error);
        return;
      }
      const sleeper: Sleeper = {
        at: this.#time + Math.max(0, milliseconds),
        order: (this.#order += 1),
        wake: () => {
          signal.removeEventListener("abort", onAbort);
          this.#sleepers.delete(sleeper);
          resolve();
        },
      };
      const onAbort = (): void => {
        this.#sleepers.delete(sleeper);
        reject(signal.reason as Error);
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#sleepers.add(sleeper);
    });
  }

  /** Moves time forward by `milliseconds`, waking every sleeper on the way at its own moment. */
  async advance(milliseconds: number): Promise<void> {
    const end = this.#time + milliseconds;
    await drain();
    for (let next = this.#next(end); next; next = this.#next(end)) {
      this.#time = Math.max(this.#time, next.at);
      next.wake();
      await drain();
    }
    this.#time = end;
  }

  /** Simulates a paused process: time passes, and sleepers that are due wake at the next advance. */
  leap(milliseconds: number): void {
    this.#time += milliseconds;
  }

  #next(end: number): Sleeper | undefined {
    let first: Sleeper | undefined;
    for (const sleeper of this.#sleepers) {
      if (sleeper.at > end) continue;
      if (!first || sleeper.at < first.at || (sleeper.at === first.at && sleeper.order < first.order))
        first = sleeper;
    }
    return first;
  }
}
