import type { Clock } from "./Clock.ts";

/**
 * A loop beats whenever it makes progress, so that liveness depends on the loop and not on the services it calls.
 * Overdue after three periods without a beat.
 */
export class Heartbeat {
  readonly name: string;
  /** The longest time between two beats of a healthy loop, in milliseconds. */
  readonly period: number;
  readonly #clock: Clock;
  #last: number;

  constructor(name: string, clock: Clock, period: number) {
    this.name = name;
    this.#clock = clock;
    this.period = period;
    this.#last = clock.monotonic();
  }

  beat(): void {
    this.#last = this.#clock.monotonic();
  }

  /** Milliseconds by which the loop is overdue, or 0. */
  overdue(): number {
    return Math.max(0, this.#clock.monotonic() - this.#last - 3 * this.period);
  }
}
