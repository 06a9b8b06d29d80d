import type { Clock } from "../../runtime/Clock.ts";

/** Milliseconds by which an event may be late. */
const latenessMs = 1_000;

/** Tracks how old a Reflector's content may be. */
export class Freshness {
  readonly #clock: Clock;
  readonly #maxAge: number;
  #confirmedAt: number | undefined;
  #failing = false;

  /** `maxAge` in milliseconds: an event does not confirm content that is older. */
  constructor(clock: Clock, maxAge: number) {
    this.#clock = clock;
    this.#maxAge = maxAge;
  }

  /** False until the first list. */
  known(): boolean {
    return this.#confirmedAt !== undefined;
  }

  /** Milliseconds since the content was last confirmed to be current; infinite before the first list. */
  age(): number {
    return this.#confirmedAt === undefined ? Infinity : this.#clock.monotonic() - this.#confirmedAt;
  }

  /** True from a failure until a watch completes normally. */
  failing(): boolean {
    return this.#failing;
  }

  /** A list that was requested at this time succeeded. */
  listed(at: number): void {
    this.#confirmedAt = at;
  }

  /**
   * An event arrived. After a failure or a long silence, it may be the first of many missed ones, and then does not
   * confirm that the content is current.
   */
  eventSeen(): void {
    if (!this.#failing && this.age() <= this.#maxAge + latenessMs)
      this.#confirmedAt = this.#clock.monotonic();
  }

  /** A watch ran for its full duration, so the server had nothing more to send. Returns true if this ends a failure. */
  watchCompleted(): boolean {
    const recovered = this.#failing;
    this.#confirmedAt = this.#clock.monotonic();
    this.#failing = false;
    return recovered;
  }

  /** Records a failure. Returns true if it is the first one. */
  failed(): boolean {
    const first = !this.#failing;
    this.#failing = true;
    return first;
  }
}
