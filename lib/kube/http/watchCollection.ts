import type { Readable } from "node:stream";
import type { Clock } from "../../runtime/Clock.ts";
import { isRecord } from "../../contract/readFields.ts";
import { AnswerTooLargeError } from "../../runtime/AnswerTooLargeError.ts";
import { DeadlineError, withDeadline } from "../../runtime/withDeadline.ts";
import { ApiError } from "../ApiError.ts";
import type { Collection, WatchEnd, WatchEvent, WatchOptions } from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";
import type { ObjectFilter } from "../ObjectFilter.ts";
import { asKind, isWanted, partialMetadata } from "./asKind.ts";
import type { KubeHttp, KubeRequest } from "./KubeHttp.ts";
import { isOverfull, objectBounds } from "./readBody.ts";
import { resourcePath, selectorQuery } from "./resourcePath.ts";
import { skimObject } from "./skimObject.ts";
import { statusError, transportError } from "./statusError.ts";

const newline = 0x0a;

/**
 * Lines in a row that may be empty or about other objects; then the watch ends as expired. kube-apiserver sends none.
 * The caller never sees them, so it could not slow down a server that floods the watch with them.
 */
const mostSkipped = 20;

/**
 * Splits a stream into lines. Drops an incomplete last line. Throws an AnswerTooLargeError if a line exceeds `limit`
 * bytes.
 */
async function* splitLines(
  chunks: AsyncIterable<Buffer>,
  limit: number,
): AsyncGenerator<Buffer, void, undefined> {
  let parts: Buffer[] = [];
  let length = 0;
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf(newline); end >= 0; end = chunk.indexOf(newline, start)) {
      yield Buffer.concat([...parts, chunk.subarray(start, end)]);
      parts = [];
      length = 0;
      start = end + 1;
    }
    parts.push(chunk.subarray(start));
    length += chunk.length - start;
    if (length > limit) throw new AnswerTooLargeError(`a line is longer than ${limit} bytes`);
  }
}

type Change = Exclude<WatchEvent<KubeObject>["type"], "ENDED">;

const types: ReadonlySet<string> = new Set<Change>(["ADDED", "MODIFIED", "DELETED", "BOOKMARK"]);

/** Parses one line of a watch (meta/v1 WatchEvent): an event, or the server's error. Throws SyntaxError. */
export function readWatchLine(
  line: string,
  collection: Collection,
): Exclude<WatchEvent<KubeObject>, { readonly type: "ENDED" }> | ApiError {
  const parsed = JSON.parse(line) as { readonly type?: string; readonly object?: KubeObject } | null;
  const { type, object } = parsed ?? {};
  if (type === "ERROR") return statusError(200, JSON.stringify(object ?? null));
  if (!type || !types.has(type) || !object || !isRecord(object.metadata)) {
    return new ApiError({
      status: 0,
      reason: "InvalidAnswer",
      message: `a watch sent ${line.slice(0, 200)}`,
    });
  }
  if (type === "BOOKMARK") return { type, resourceVersion: object.metadata.resourceVersion ?? "" };
  return { type: type as Exclude<Change, "BOOKMARK">, object: asKind(object, collection) };
}

type ChangeEvent = Exclude<WatchEvent<KubeObject>, { readonly type: "ENDED" | "BOOKMARK" }>;

interface WatchMeans {
  readonly http: KubeHttp;
  readonly clock: Clock;
  readonly filter: ObjectFilter;
}

/**
 * KubeApi.watch over HTTP. A consumer that stops early ends the request. Throws only UnknownKindError, for a bug in
 * the program. An object that is too large is reported as DELETED. A line that exceeds the byte limit ends the watch
 * as expired, because a list can leave that object out.
 */
export async function* watchCollection<T extends KubeObject>(
  means: WatchMeans,
  collection: Collection,
  options: WatchOptions,
): AsyncGenerator<WatchEvent<T>, void, undefined> {
  const request = watchRequest(collection, options);
  const stop = new AbortController();
  let end: WatchEnd | undefined;
  try {
    const response = await means.http.stream(request, { ...options, stop });
    end = yield* readEvents<T>(means, response.body, collection, options);
  } catch (error) {
    end = endOf(error, options.signal);
  } finally {
    stop.abort();
  }
  if (end.reason === "silent") means.http.checkConnection();
  yield { type: "ENDED", end };
}

async function* readEvents<T extends KubeObject>(
  { clock, filter }: WatchMeans,
  body: Readable,
  collection: Collection,
  { maxSilence, signal }: WatchOptions,
): AsyncGenerator<WatchEvent<T>, WatchEnd, undefined> {
  const lines = splitLines(body, objectBounds.bytes);
  for (let skipped = 0; ; skipped += 1) {
    if (skipped > mostSkipped) return { reason: "expired" };
    const line = await withDeadline(clock, maxSilence, signal, () => lines.next());
    if (line.done) return { reason: "closed" };
    if (line.value.length === 0) continue;
    if (isOverfull(line.value)) {
      skipped = 0;
      const object = skimObject(line.value, "object", collection);
      filter.drop(object, `it has more than ${objectBounds.values} JSON values`);
      yield { type: "DELETED", object: object as T };
      continue;
    }
    const event = readWatchLine(line.value.toString("utf8"), collection);
    if (event instanceof ApiError) return failed(event);
    if (event.type !== "BOOKMARK" && !isWanted(event.object, collection)) continue;
    skipped = 0;
    yield (event.type === "BOOKMARK" ? event : cutEvent(event, filter)) as WatchEvent<T>;
  }
}

function cutEvent(event: ChangeEvent, filter: ObjectFilter): ChangeEvent {
  const object = filter.cut(event.object);
  if (event.type === "DELETED") filter.gone(event.object);
  return object ? { type: event.type, object } : { type: "DELETED", object: identityOf(event.object) };
}

function identityOf({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  const { namespace, name, uid, resourceVersion } = metadata;
  const known = { namespace, name, uid, resourceVersion };
  const fields = Object.entries(known).filter(([, value]) => value !== undefined);
  return { apiVersion, kind, metadata: Object.fromEntries(fields) };
}

function watchRequest(collection: Collection, options: WatchOptions): KubeRequest {
  const { resourceVersion, timeoutSeconds, metadataOnly = false } = options;
  return {
    method: "GET",
    path: resourcePath({ ...collection, name: undefined }),
    query: {
      watch: true,
      allowWatchBookmarks: true,
      timeoutSeconds,
      ...selectorQuery(collection),
      resourceVersion: resourceVersion === "" ? undefined : resourceVersion,
    },
    ...(metadataOnly && { accept: partialMetadata.object }),
  };
}

function endOf(error: unknown, signal: AbortSignal): WatchEnd {
  if (signal.aborted) return { reason: "aborted" };
  if (error instanceof DeadlineError) return { reason: "silent" };
  if (error instanceof AnswerTooLargeError) return { reason: "expired" };
  return failed(transportError(error));
}

function failed(error: ApiError): WatchEnd {
  return error.status === 410 ? { reason: "expired" } : { reason: "failed", error };
}
