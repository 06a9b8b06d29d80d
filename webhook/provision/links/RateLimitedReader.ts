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
import { TokenBucket } from "../../../lib/runtime/TokenBucket.ts";

type Reader = Pick<KubeApi, "list" | "watch">;

/** Requests and watch events: one a second, and five at once after a quiet time. */
const rate = { burst: 5, interval: 1_000 };

/**
 * Limits the rate of requests to, and events from, another cluster, so that it can't starve admission and the election.
 * A watch that sends more ends as expired: the reader then lists the latest state instead of working off a backlog.
 */
export class RateLimitedReader implements Reader {
  readonly #api: Reader;
  readonly #clock: Clock;
  readonly #bucket = new TokenBucket(rate);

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
    const wait = this.#bucket.take(this.#clock.monotonic());
    if (wait > 0) await this.#clock.sleep(wait, signal);
    return wait > 0;
  }
}
