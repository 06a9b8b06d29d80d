import type { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Collection, WatchEvent } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { MemoryApi } from "./MemoryApi.ts";
import { refusals } from "./refusals.ts";

/** The Status object that reports an error to a client. */
export function statusDocument({ status, reason, message, retryAfter }: ApiError) {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    reason,
    ...(retryAfter !== undefined && { details: { retryAfterSeconds: Math.ceil(retryAfter / 1000) } }),
    code: status,
  };
}

interface WatchQuery {
  readonly collection: Collection;
  readonly resourceVersion: string;
  readonly timeoutSeconds: number;
  readonly bookmarks: boolean;
  readonly fits: (object: KubeObject) => boolean;
  readonly show: (object: KubeObject) => unknown;
  readonly signal: AbortSignal;
}

/** A watch in wire format: one JSON line per event, and a final ERROR if the watch failed. */
export async function* watchLines(
  api: MemoryApi,
  query: WatchQuery,
): AsyncGenerator<string, void, undefined> {
  const { collection, resourceVersion, timeoutSeconds, signal } = query;
  // Only the client times out a silent watch.
  const options = { resourceVersion, timeoutSeconds, maxSilence: Number.POSITIVE_INFINITY, signal };
  for await (const event of api.watch(collection, options)) {
    const line = lineOf(event, query);
    if (line !== undefined) yield JSON.stringify(line);
  }
}

function lineOf(
  event: WatchEvent<KubeObject>,
  { collection, resourceVersion, bookmarks, fits, show }: WatchQuery,
) {
  if (event.type === "BOOKMARK") {
    const { apiVersion, kind } = collection;
    const metadata = { resourceVersion: event.resourceVersion };
    return bookmarks ? { type: event.type, object: { apiVersion, kind, metadata } } : undefined;
  }
  if (event.type !== "ENDED")
    return fits(event.object) ? { type: event.type, object: show(event.object) } : undefined;
  if (event.end.reason === "failed") return { type: "ERROR", object: statusDocument(event.end.error) };
  if (event.end.reason !== "expired") return undefined;
  return { type: "ERROR", object: statusDocument(refusals.expired(resourceVersion, 0)) };
}
