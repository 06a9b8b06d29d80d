interface Timer {
  readonly at: number;
  /** Of two timers with the same `at`, the one with the lower `tie` runs first, then the one with the lower `order`. */
  readonly tie: number;
  readonly order: number;
  readonly run: () => void;
  /** False once the timer is canceled. It stays in the heap until it is due. */
  isWanted: boolean;
}

function before(a: Timer, b: Timer): boolean {
  if (a.at !== b.at) return a.at < b.at;
  return a.tie === b.tie ? a.order < b.order : a.tie < b.tie;
}

/** A binary heap: the first timer is at its top. */
export class TimerHeap {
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

  /** Removes and returns the first wanted timer if it is due by `end`. */
  pop(end: number): Timer | undefined {
    let timer = this.#removeFirst(end);
    while (timer && !timer.isWanted) timer = this.#removeFirst(end);
    return timer;
  }

  #removeFirst(end: number): Timer | undefined {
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
