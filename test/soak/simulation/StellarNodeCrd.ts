import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Collection, WatchEvent, WatchOptions } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { NestedAbort } from "../../../lib/runtime/NestedAbort.ts";
import { type ApiCall, InterceptedApi, type MakeCall } from "../../../testkit/api/InterceptedApi.ts";

const kind = "StellarNode";

function notServed(): ApiError {
  return new ApiError({
    status: 404,
    reason: "NotFound",
    message: "the server could not find the requested resource",
  });
}

/** An API server whose StellarNode CRD comes and goes. Without it, open watches close and requests get a 404. */
export class StellarNodeCrd extends InterceptedApi {
  readonly #watches = new Set<NestedAbort>();
  #isServed = true;

  serve(isServed: boolean): void {
    this.#isServed = isServed;
    if (!isServed) for (const life of this.#watches) life.abort();
  }

  override watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    return collection.kind === kind
      ? this.#watchNodes<T>(collection, options)
      : this.api.watch<T>(collection, options);
  }

  protected pass<T>(call: ApiCall, make: MakeCall<T>): Promise<T> {
    return call.kind === kind && !this.#isServed ? Promise.reject(notServed()) : make();
  }

  async *#watchNodes<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    if (!this.#isServed) {
      yield { type: "ENDED", end: { reason: "failed", error: notServed() } };
      return;
    }
    const life = new NestedAbort(options.signal);
    this.#watches.add(life);
    try {
      for await (const event of this.api.watch<T>(collection, { ...options, signal: life.signal })) {
        const isClosed = event.type === "ENDED" && life.signal.aborted && !options.signal.aborted;
        yield isClosed ? { type: "ENDED", end: { reason: "closed" } } : event;
      }
    } finally {
      this.#watches.delete(life);
      life.release();
    }
  }
}
