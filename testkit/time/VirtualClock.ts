import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { TimerHeap } from "./TimerHeap.ts";

/** The wall clock of a virtual clock at its start. */
export const virtualEpochMs = Date.UTC(2026, 0, 1);

/** Turns of the event loop that `advanceWithIo` leaves to the work of one timer. */
const turnsForIo = 20;

/** Timers that `runUntil` runs in one turn of the event loop. */
const timersPerTurn = 100;

/** A `runUntil` call in progress. */
interface Run {
  readonly end: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** Runs all ready tasks before time advances: Node drains its microtasks before an immediate. */
function drain(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** A clock that only the test advances. Timers run in order, and each timer's work finishes before the next runs. */
export class VirtualClock implements Clock {
  /** Difference between the wall clock and the monotonic one; may be changed at any time. */
  wallOffset = virtualEpochMs;
  readonly #random: Random | undefined;
  readonly #timers = new TimerHeap();
  #time = 0;
  #order = 0;
  #run: Run | undefined;
  /** Number of queued immediates. */
  #queued = 0;

  /** `random` orders the timers that are due at the same moment. Without it, they run in the order they were set. */
  constructor(random?: Random) {
    this.#random = random;
  }

  now(): number {
    return this.#time + this.wallOffset;
  }

  monotonic(): number {
    return this.#time;
  }

  sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const onAbort = (): void => {
        cancel();
        reject(signal.reason as Error);
      };
      const cancel = this.after(milliseconds, () => {
        signal.removeEventListener("abort", onAbort);
        resolve();
      });
      signal.addEventListener("abort", onAbort, { once: true });
    });
  }

  /** Runs `action` in `milliseconds`. Returns a function that cancels it. */
  after(milliseconds: number, action: () => void): () => void {
    const timer = {
      at: this.#time + Math.max(0, milliseconds),
      tie: this.#random?.next() ?? 0,
      order: (this.#order += 1),
      run: action,
      isWanted: true,
    };
    this.#timers.push(timer);
    return () => {
      timer.isWanted = false;
    };
  }

  /** Moves time forward by `milliseconds`, for work that waits only for promises and this clock. */
  async advance(milliseconds: number): Promise<void> {
    const end = this.#time + milliseconds;
    do await drain();
    while (this.#step(end));
  }

  /** The same, but slower. Sockets and files get a chance to act between two timers, but no guarantee. */
  async advanceWithIo(milliseconds: number): Promise<void> {
    const end = this.#time + milliseconds;
    do for (let turn = 0; turn < turnsForIo; turn += 1) await drain();
    while (this.#step(end));
  }

  /**
   * Moves monotonic time to `end`, faster than `advance`, for one caller at a time.
   * Node drains its microtasks between immediates, so each timer gets its own immediate. Many are queued at once to
   * save turns of the event loop. The next call uses the leftovers.
   */
  runUntil(end: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#run = { end, resolve, reject };
      this.#queueImmediates();
    });
  }

  /** Simulates a paused process: time passes, and timers that are due run at the next advance. */
  leap(milliseconds: number): void {
    this.#time += milliseconds;
  }

  #queueImmediates(): void {
    if (this.#queued > 0) return;
    this.#queued = timersPerTurn;
    for (let count = 0; count < timersPerTurn; count += 1) setImmediate(this.#onImmediate);
  }

  readonly #onImmediate = (): void => {
    this.#queued -= 1;
    const run = this.#run;
    if (!run) return;
    try {
      if (!this.#step(run.end)) {
        this.#run = undefined;
        run.resolve();
      }
    } catch (error) {
      this.#run = undefined;
      run.reject(error);
    }
    if (this.#run) this.#queueImmediates();
  };

  /** Runs the next timer that is due by `end`. If there is none, moves to `end` and returns false. */
  #step(end: number): boolean {
    const timer = this.#timers.pop(end);
    this.#time = Math.max(this.#time, timer?.at ?? end);
    timer?.run();
    return timer !== undefined;
  }
}
