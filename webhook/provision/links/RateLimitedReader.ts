import type {
  Collection,
  KubeApi,
  KubeList,
  ListOptions,
  WatchEvent,
  WatchOptions,
} from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";

type Reader = Pick<KubeApi, "list" | "watch">;

/** A token bucket: one request or event for each `interval` milliseconds, and `burst` of them after a quiet time. */
const interval = 1_000;
const burst = 5;

/**
 * Limits how often another cluster's API server gets this process's attention, which admission and the Lease need too.
 * A watch that sends more ends as expired: the reader then lists the latest state instead of working off a backlog.
 */
export class RateLimitedReader implements Reader {
  readonly #api: Reader;
  readonly #clock: Clock;
  /** When the bucket is full again, in monotonic milliseconds. */
  #fullAt = -Infinity;

  constructor(api: Reader, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  async list<T extends KubeObject>(collection: Collection, options: ListOptions): Promise<KubeList<T>> {
    await this.#takeToken(options.signal);
    return this.#api.list<T>(collection, options);
  }

  async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    let isFlooded = false;
    try {
      for await (const event of this.#api.watch<T>(collection, options)) {
        isFlooded = await this.#takeToken(options.signal);
        yield event;
        if (event.type === "ENDED") return;
        if (isFlooded) break;
      }
    } catch (error) {
      if (!options.signal.aborted) throw error;
    }
    yield { type: "ENDED", end: { reason: isFlooded && !options.signal.aborted ? "expired" : "aborted" } };
  }

  /** True if it had to wait. */
  async #takeToken(signal: AbortSignal): Promise<boolean> {
    const now = this.#clock.monotonic();
    this.#fullAt = Math.max(this.#fullAt, now) + interval;
    const wait = this.#fullAt - now - burst * interval;
    if (wait > 0) await this.#clock.sleep(wait, signal);
    return wait > 0;
  }
}
