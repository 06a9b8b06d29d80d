import { setTimeout as delay } from "node:timers/promises";
import type { CoreSight } from "../lab/real-core/CoreRecorder.ts";
import type { RealCore } from "../lab/real-core/RealCore.ts";

export interface Sighting extends CoreSight {
  /** Milliseconds of performance.now(). */
  readonly at: number;
  /** Addresses of authenticated peers. */
  readonly connected: readonly string[];
}

/** Milliseconds that Core may take to answer. */
const patience = 2_000;

/** Polls a Core, bypassing the recorder, and keeps the results. Skips a paused Core. */
export class CoreWatch {
  readonly sightings: Sighting[] = [];
  readonly #core: RealCore;
  readonly #interval: number;

  constructor(core: RealCore, interval: number) {
    this.#core = core;
    this.#interval = interval;
  }

  /** The latest sighting at or after `since`; undefined if there is none or Core is not active. */
  last(since = -Infinity): Sighting | undefined {
    const sighting = this.sightings.at(-1);
    return sighting && sighting.at >= since && this.#core.active ? sighting : undefined;
  }

  /** The first matching sighting at or after `since`. */
  first(since: number, wanted: (sighting: Sighting) => boolean): Sighting | undefined {
    return this.sightings.find((sighting) => sighting.at >= since && wanted(sighting));
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#core.active) await this.#look().catch(() => undefined);
      await delay(this.#interval, undefined, { signal }).catch(() => undefined);
    }
  }

  async #look(): Promise<void> {
    const info = await this.#core.info(patience);
    const connected = await this.#core.connected(patience);
    // A booting Core reports no state yet.
    if (info.state !== "") this.sightings.push({ at: performance.now(), ...info, connected });
  }
}
