import type { Clock } from "../../lib/runtime/Clock.ts";
import { type VirtualClock, virtualEpochMs } from "./VirtualClock.ts";

const sleeping = Symbol("sleeping");

/**
 * Callbacks to run when the signal aborts. They share one listener, because a Node listener costs more than a sleep.
 */
function sleepersUnder(signal: AbortSignal & { [sleeping]?: Set<() => void> }): Set<() => void> {
  if (signal[sleeping]) return signal[sleeping];
  const sleepers = new Set<() => void>();
  signal[sleeping] = sleepers;
  signal.addEventListener("abort", () => sleepers.forEach((wake) => wake()), { once: true });
  return sleepers;
}

/**
 * A virtual clock as one simulated process sees it: its wall clock may be off and jump, its monotonic clock may run
 * fast or slow, and while the process is paused none of its timers fires; those that were due fire when it resumes.
 */
export class ProcessClock implements Clock {
  readonly #time: VirtualClock;
  readonly #speed: number;
  /** True time at which the process began. */
  readonly start: number;
  readonly #held: (() => void)[] = [];
  #paused = false;
  #dead = false;
  #pausedAt = -Infinity;
  #resumedAt = -Infinity;
  /** Milliseconds by which the wall clock is off. */
  wallOffset: number;

  /** `speed`: milliseconds of this clock in one true millisecond. */
  constructor(time: VirtualClock, options: { readonly speed: number; readonly wallOffset: number }) {
    this.#time = time;
    this.#speed = options.speed;
    this.start = time.monotonic();
    this.wallOffset = options.wallOffset;
  }

  now(): number {
    return virtualEpochMs + Math.round(this.#time.monotonic() + this.wallOffset);
  }

  monotonic(): number {
    return (this.#time.monotonic() - this.start) * this.#speed;
  }

  sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const sleepers = sleepersUnder(signal);
      const onAbort = (): void => {
        cancel();
        reject(signal.reason as Error);
      };
      // Timers of a real process have whole milliseconds, at least one.
      const cancel = this.#time.after(Math.max(1, Math.ceil(milliseconds / this.#speed)), () => {
        this.whenRunning(() => {
          sleepers.delete(onAbort);
          resolve();
        });
      });
      sleepers.add(onAbort);
    });
  }

  pause(): void {
    this.#paused = true;
    this.#pausedAt = this.#time.monotonic();
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#resumedAt = this.#time.monotonic();
    for (const wake of this.#held.splice(0)) wake();
  }

  /** Pending timers never fire after this. */
  kill(): void {
    this.#dead = true;
    this.#held.length = 0;
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** True if the process was paused at any time in the last `milliseconds`. */
  stoodStill(milliseconds: number): boolean {
    return this.#paused || this.#resumedAt >= this.#time.monotonic() - milliseconds;
  }

  /** Duration of the last pause, in milliseconds. */
  get lastPause(): number {
    if (this.#pausedAt === -Infinity) return 0;
    return (this.#paused ? this.#time.monotonic() : this.#resumedAt) - this.#pausedAt;
  }

  /** Calls `wake` now, or when the process resumes. */
  whenRunning(wake: () => void): void {
    if (this.#dead) return;
    if (this.#paused) this.#held.push(wake);
    else wake();
  }
}
