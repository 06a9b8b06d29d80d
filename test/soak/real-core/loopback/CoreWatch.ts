import { setTimeout as delay } from "node:timers/promises";
import type { CoreState } from "../../../../testkit/core/real/CoreRecorder.ts";
import type { RealCore } from "../../../../testkit/core/real/RealCore.ts";

export interface Observation extends CoreState {
  /** Milliseconds of performance.now(). */
  readonly at: number;
  /** Addresses of authenticated peers. */
  readonly connected: readonly string[];
}

/** Milliseconds that Core may take to answer. */
const patience = 2_000;

/** Polls a Core, bypassing the recorder, and keeps the results. Skips a paused Core. */
export class CoreWatch {
  readonly observations: Observation[] = [];
  readonly #core: RealCore;
  readonly #interval: number;

  constructor(core: RealCore, interval: number) {
    this.#core = core;
    this.#interval = interval;
  }

  /** The latest observation at or after `since`; undefined if there is none or Core is not active. */
  last(since = -Infinity): Observation | undefined {
    const observation = this.observations.at(-1);
    return observation && observation.at >= since && this.#core.active ? observation : undefined;
  }

  /** The first matching observation at or after `since`. */
  first(since: number, wanted: (observation: Observation) => boolean): Observation | undefined {
    return this.observations.find((observation) => observation.at >= since && wanted(observation));
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#core.active) await this.#poll().catch(() => undefined);
      await delay(this.#interval, undefined, { signal }).catch(() => undefined);
    }
  }

  async #poll(): Promise<void> {
    const info = await this.#core.info(patience);
    const connected = await this.#core.connected(patience);
    // A booting Core reports no state yet.
    if (info.state !== "") this.observations.push({ at: performance.now(), ...info, connected });
  }
}
