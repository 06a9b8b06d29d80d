interface Event {
  readonly at: number;
  readonly run: () => void;
}

/**
 * Events of a fake network, in milliseconds. It sets no timer: a reader calls `run` with the current time first, and
 * every event that is due runs in order, each at its own time. Events of the same time run in the order of `at` calls.
 */
export class Timeline {
  readonly #afterEach: () => void;
  /** In descending order: the next event is the last entry. */
  readonly #events: Event[] = [];
  #now = -Infinity;
  #running = false;

  /** `afterEach` runs before time moves on and before `run` returns. It may add events. */
  constructor(afterEach: () => void) {
    this.#afterEach = afterEach;
  }

  /** The time of the current event, or of the last `run`. */
  get now(): number {
    return this.#now;
  }

  at(time: number, run: () => void): void {
    const at = Math.max(time, this.#now);
    const events = this.#events;
    let [low, high] = [0, events.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((events[middle]?.at ?? Infinity) <= at) high = middle;
      else low = middle + 1;
    }
    events.splice(low, 0, { at, run });
  }

  run(until: number): void {
    if (this.#running) return;
    this.#running = true;
    try {
      if (this.#now === -Infinity) this.#now = until;
      this.#afterEach();
      for (let next = this.#events.at(-1); next && next.at <= until; next = this.#events.at(-1)) {
        this.#now = next.at;
        while (this.#events.at(-1)?.at === this.#now) this.#events.pop()?.run();
        this.#afterEach();
      }
      this.#now = Math.max(this.#now, until);
    } finally {
      this.#running = false;
    }
  }
}
