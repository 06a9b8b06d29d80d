import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { Collection, WatchEvent, WatchOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";

/** A client of a real API server that counts what its watches receive. */
export class EventCountingApi extends HttpKubeApi {
  /** Events that carry an object. */
  changes = 0;
  bookmarks = 0;

  override async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncIterable<WatchEvent<T>> {
    for await (const event of super.watch<T>(collection, options)) {
      if (event.type === "BOOKMARK") this.bookmarks += 1;
      else if (event.type !== "ENDED") this.changes += 1;
      yield event;
    }
  }
}
