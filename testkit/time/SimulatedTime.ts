import type { SeededRandom } from "./SeededRandom.ts";

interface Timer {
  readonly at: number;
  readonly order: number;
  readonly tie: number;
  readonly run: () => void;
  wanted: boolean;
}

const stepsInTurn = 100;

/** A `runUntil` call in progress. */
interface Run {
  readonly end: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The true time of a simulated world, in milliseconds. The seed determines the order of timers that are due at the same
 * moment. A timer's effects finish before the next timer runs.
 */
export class SimulatedTime {
  readonly #random: SeededRandom;
  readonly #timers = new TimerHeap();
  #now = 0;
  #order = 0;
  #steps = 0;
  #run: Run | undefined;
  /** Number of queued immediates. */
  #ready = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  now(): number {
    return this.#now;
  }

  /** Timers run so far. */
  get steps(): number {
    return this.#steps;
  }

  /** Runs `action` in `milliseconds`. Returns a function that cancels it. */
  after(milliseconds: number, action: () => void): () => void {
    const timer = {
      at: this.#now + Math.max(0, milliseconds),
      order: (this.#order += 1),
      tie: this.#random.next(),
      run: action,
      wanted: true,
    };
    this.#timers.push(timer);
    return () => {
      timer.wanted = false;
    };
  }

  /**
   * Advances time to `end`. Nothing here waits for I/O, and Node drains its microtasks between immediates, so each
   * timer gets its own immediate. Many are queued at once to save event loop turns. The next call uses the leftovers.
   */
  runUntil(end: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#run = { end, resolve, reject };
      this.#putUp();
    });
  }

  #putUp(): void {
    if (this.#ready > 0) return;
    this.#ready = stepsInTurn;
    for (let count = 0; count < stepsInTurn; count += 1) setImmediate(this.#turn);
  }

  readonly #turn = (): void => {
    this.#ready -= 1;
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
    if (this.#run) this.#putUp();
  };

  /** Runs the next timer; false when none is due. */
  #step(end: number): boolean {
    let timer = this.#timers.pop(end);
    while (timer && !timer.wanted) timer = this.#timers.pop(end);
    this.#now = timer ? Math.max(this.#now, timer.at) : end;
    if (!timer) return false;
    this.#steps += 1;
    timer.run();
    return true;
  }
}

function before(a: Timer, b: Timer): boolean {
  if (a.at !== b.at) return a.at < b.at;
  return a.tie === b.tie ? a.order < b.order : a.tie < b.tie;
}

/** A binary heap: the first timer is at its top. */
class TimerHeap {
  readonly #timers: Timer[] = [];

  push(timer: Timer): void {
    const timers = this.#timers;
    let index = timers.length;
    timers.push(timer);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = timers[parent];
      if (!above || before(above, timer)) break;
      timers[index] = above;
      index = parent;
    }
    timers[index] = timer;
  }

  /** Removes and returns the first timer if it is due by `end`. */
  pop(end: number): Timer | undefined {
    const timers = this.#timers;
    const first = timers[0];
    if (!first || first.at > end) return undefined;
    const last = timers.pop();
    if (last && timers.length > 0) this.#sink(last);
    return first;
  }

  #sink(timer: Timer): void {
    const timers = this.#timers;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      const right = timers[child + 1];
      const left = timers[child];
      if (!left) break;
      if (right && before(right, left)) child += 1;
      const smaller = timers[child];
      if (!smaller || before(timer, smaller)) break;
      timers[index] = smaller;
      index = child;
    }
    timers[index] = timer;
  }
}
