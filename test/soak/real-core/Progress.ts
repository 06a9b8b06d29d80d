import { setTimeout as delay } from "node:timers/promises";

/** Milliseconds before the first progress line, and between later lines. */
const patience = 2_000;
const lineEvery = 10_000;
const pollInterval = 50;

/** Prints a scenario's steps, and any wait that takes more than two seconds. */
export class Progress {
  readonly #write: (line: string) => void;
  readonly #signal: AbortSignal;
  readonly #start = performance.now();

  constructor(write: (line: string) => void, signal: AbortSignal) {
    this.#write = write;
    this.#signal = signal;
  }

  readonly say = (line: string): void => {
    const seconds = ((performance.now() - this.#start) / 1_000).toFixed(1);
    this.#write(`  ${seconds.padStart(6)} s  ${line}`);
  };

  /**
   * Resolves with the first result of `check` that is neither undefined nor false. Rejects after `within` milliseconds,
   * or if the run is interrupted. `progress` supplies text for progress lines.
   */
  async until<T>(
    what: string,
    within: number,
    check: () => T | undefined | false | Promise<T | undefined | false>,
    progress: () => string = () => "",
  ): Promise<T> {
    const waited = this.#waiting(what, progress);
    const end = performance.now() + within;
    for (;;) {
      const found = await check();
      if (found !== undefined && found !== false) return found;
      if (performance.now() > end)
        throw new Error(`not within ${within / 1_000} s: ${what} ${progress()}`.trimEnd());
      await delay(pollInterval, undefined, { signal: this.#signal });
      waited();
    }
  }

  /** Waits for the given time. */
  async pass(what: string, milliseconds: number): Promise<void> {
    const end = performance.now() + milliseconds;
    await this.until(what, milliseconds + patience, () => performance.now() >= end);
  }

  /** Runs `act`, and prints progress if it takes more than two seconds. */
  async during<T>(what: string, act: () => Promise<T>, progress: () => string = () => ""): Promise<T> {
    const waited = this.#waiting(what, progress);
    const ticking = setInterval(waited, pollInterval);
    try {
      this.#signal.throwIfAborted();
      return await act();
    } finally {
      clearInterval(ticking);
    }
  }

  #waiting(what: string, progress: () => string): () => void {
    let next = performance.now() + patience;
    return () => {
      if (performance.now() < next) return;
      next = performance.now() + lineEvery;
      this.say(`… ${what} ${progress()}`.trimEnd());
    };
  }
}
