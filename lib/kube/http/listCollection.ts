import { readRecord } from "../../contract/readFields.ts";
import { AnswerTooLargeError } from "../../runtime/AnswerTooLargeError.ts";
import { ApiError } from "../ApiError.ts";
import type { Collection, KubeList, ListOptions } from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";
import type { ObjectFilter } from "../ObjectFilter.ts";
import { asKind, isWanted, partialMetadata } from "./asKind.ts";
import type { KubeHttp, KubeRequest } from "./KubeHttp.ts";
import { isOverfull, objectBounds, pageBounds } from "./readBody.ts";
import { resourcePath, selectorQuery } from "./resourcePath.ts";
import { skimObject, skimStrings } from "./skimObject.ts";

interface ListMeans {
  readonly http: KubeHttp;
  readonly filter: ObjectFilter;
}

interface ListAnswer {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  /** null from some servers if the list is empty. */
  readonly items: readonly unknown[] | null;
}

/**
 * Throws an ApiError if the answer is not a list: a gateway, or another cluster's API server, may answer with any JSON.
 */
function asList(answer: unknown): ListAnswer {
  const { metadata, items } = readRecord(answer) ?? {};
  const { resourceVersion, continue: token = "" } = readRecord(metadata) ?? {};
  const areItems = items === null || Array.isArray(items);
  if (typeof resourceVersion === "string" && typeof token === "string" && areItems)
    return answer as ListAnswer;
  const message = `the answer is no list: ${JSON.stringify(answer).slice(0, 200)}`;
  throw new ApiError({ status: 0, reason: "InvalidAnswer", message });
}

/** Where the next page starts, and its size. */
interface Position {
  readonly token: string | undefined;
  readonly limit: number;
}

/** Objects per page. */
const pageSize = 500;

/** Factor by which the page size shrinks when a page is too large. */
const shrinking = 8;

/** Attempts to read a whole list before its version expires on the server. */
const attempts = 3;

/**
 * KubeApi.list over HTTP. All pages show the same version of the collection, so the largest answer does not grow with
 * the number of objects. A page that is too large is requested again in smaller pages. A single object that is too
 * large is dropped, so that it does not hide the others. Rejects like KubeHttp.json().
 */
export async function listCollection<T extends KubeObject>(
  means: ListMeans,
  collection: Collection,
  options: ListOptions,
): Promise<KubeList<T>> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await listPages<T>(means, collection, options);
    } catch (error) {
      const forgotten = error instanceof ApiError && error.status === 410;
      if (!forgotten || attempt === attempts) throw error;
    }
  }
}

async function listPages<T extends KubeObject>(
  means: ListMeans,
  collection: Collection,
  options: ListOptions,
): Promise<KubeList<T>> {
  const largest = options.limit ?? options.pageSize ?? pageSize;
  const items: T[] = [];
  let position: Position = { token: undefined, limit: largest };
  if (options.limit === undefined) means.filter.listing(collection.kind);
  for (;;) {
    const page = await readPage(means, collection, options, position);
    if (page === "too-large") {
      position = { ...position, limit: Math.max(1, Math.floor(position.limit / shrinking)) };
      continue;
    }
    for (const item of page.items ?? []) {
      const kept = means.filter.cut(asKind(item, collection));
      if (kept && isWanted(kept, collection)) items.push(kept as T);
    }
    options.onPage?.();
    const { resourceVersion, continue: token = "" } = page.metadata;
    // A namespace has one object of a name, whatever the server says.
    const isOne = collection.name !== undefined && collection.namespace !== undefined;
    const isComplete = token === "" || isOne || options.limit !== undefined;
    if (isComplete) return { resourceVersion, items };
    position = { token, limit: Math.min(largest, 2 * position.limit) };
  }
}

async function readPage(
  means: ListMeans,
  collection: Collection,
  options: ListOptions,
  position: Position,
): Promise<ListAnswer | "too-large"> {
  if (position.limit === 1) return readSingle(means, collection, options, position);
  try {
    const request = pageRequest(collection, options, position);
    return asList(await means.http.json(request, options, pageBounds));
  } catch (error) {
    if (isTooLarge(error)) return "too-large";
    throw error;
  }
}

/** Reads a page of one object, and drops the object if it is too large. */
async function readSingle(
  { http, filter }: ListMeans,
  collection: Collection,
  options: ListOptions,
  position: Position,
): Promise<ListAnswer> {
  const whole = { ...objectBounds, values: Infinity };
  try {
    const request = pageRequest(collection, options, position);
    return await http.read(request, options, whole, (body) => parseSingle(body, collection, filter));
  } catch (error) {
    if (!isTooLarge(error) || options.metadataOnly) throw error;
    // The object exceeds the byte limit, which is possible if etcd's limit was raised. Its metadata is smaller.
    const request = pageRequest(collection, { ...options, metadataOnly: true }, position);
    const page = asList(await http.json(request, options));
    for (const item of page.items ?? []) filter.drop(asKind(item, collection), error.message);
    return { ...page, items: [] };
  }
}

function parseSingle(body: Buffer, collection: Collection, filter: ObjectFilter): ListAnswer {
  if (!isOverfull(body)) return asList(JSON.parse(body.toString("utf8")));
  filter.drop(
    skimObject(body, "items.[]", collection),
    `it has more than ${objectBounds.values} JSON values`,
  );
  const found = skimStrings(body, ["metadata.resourceVersion", "metadata.continue"]);
  const resourceVersion = found.get("metadata.resourceVersion") ?? "";
  return { metadata: { resourceVersion, continue: found.get("metadata.continue") ?? "" }, items: [] };
}

function pageRequest(collection: Collection, options: ListOptions, { limit, token }: Position): KubeRequest {
  return {
    method: "GET",
    path: resourcePath({ ...collection, name: undefined }),
    query: {
      ...selectorQuery(collection),
      limit,
      // The token already contains the version.
      ...(token === undefined ? { resourceVersion: options.resourceVersion } : { continue: token }),
    },
    ...(options.metadataOnly && { accept: partialMetadata.list }),
  };
}

function isTooLarge(error: unknown): error is ApiError {
  return error instanceof ApiError && error.cause instanceof AnswerTooLargeError;
}
