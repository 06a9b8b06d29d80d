import { readRecord } from "../../contract/readFields.ts";
import type { Clock } from "../../runtime/Clock.ts";
import { ApiError } from "../ApiError.ts";
import type {
  CallOptions,
  Collection,
  DeleteOptions,
  KubeApi,
  KubeList,
  ListOptions,
  ObjectReference,
  Patch,
  ReadOptions,
  TokenRequest,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";
import { type DroppedObject, ObjectFilter } from "../ObjectFilter.ts";
import type { KeptFields } from "../keepFields.ts";
import { asKind, partialMetadata } from "./asKind.ts";
import { KubeHttp, type KubeHttpOptions } from "./KubeHttp.ts";
import { listCollection } from "./listCollection.ts";
import { resourcePath } from "./resourcePath.ts";
import { watchCollection } from "./watchCollection.ts";

/** The content type of each kind of patch. */
export const patchContentTypes: Readonly<Record<Patch["type"], string>> = {
  strategic: "application/strategic-merge-patch+json",
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
  // JSON is valid YAML. A JSON type for apply exists only since 1.34.
  apply: "application/apply-patch+yaml",
};

export interface HttpKubeApiOptions extends KubeHttpOptions {
  /** Fields to keep from lists and watches; everything by default. */
  readonly keep?: KeptFields;
  /** Called once for each object that is too large and therefore left out of lists and watches. */
  readonly onDropped?: (dropped: DroppedObject) => void;
}

interface NamedInNamespace {
  readonly namespace: string;
  readonly name: string;
}

/**
 * The real API server: JSON over one HTTP/2 connection. Kinds outside `resourceNames` throw UnknownKindError. After a
 * 401, the next call reads the token again; the refused call fails.
 */
export class HttpKubeApi implements KubeApi {
  protected readonly http: KubeHttp;
  readonly #clock: Clock;
  readonly #filter: ObjectFilter;
  readonly #onDropped: (dropped: DroppedObject) => void;

  constructor({ keep = {}, onDropped = () => undefined, ...options }: HttpKubeApiOptions) {
    this.http = new KubeHttp(options);
    this.#clock = options.clock;
    this.#onDropped = onDropped;
    this.#filter = new ObjectFilter(keep, onDropped);
  }

  async get<T extends KubeObject>(reference: ObjectReference, options: ReadOptions): Promise<T> {
    const path = resourcePath(reference);
    const accept = options.metadataOnly ? { accept: partialMetadata.object } : {};
    return asKind(await this.http.json({ method: "GET", path, ...accept }, options), reference) as T;
  }

  /** Without the right to `list`, a single object is read by `get`; the resourceVersion is then `""`. */
  async list<T extends KubeObject>(collection: Collection, options: ListOptions): Promise<KubeList<T>> {
    try {
      return await listCollection<T>(
        { http: this.http, filter: this.#filterFor(collection, options) },
        collection,
        options,
      );
    } catch (error) {
      const { name } = collection;
      if (name === undefined || !(error instanceof ApiError) || error.status !== 403) throw error;
      return this.#listOne<T>({ ...collection, name }, options);
    }
  }

  watch<T extends KubeObject>(collection: Collection, options: WatchOptions): AsyncIterable<WatchEvent<T>> {
    const means = { http: this.http, clock: this.#clock, filter: this.#filter };
    return watchCollection<T>(means, collection, options);
  }

  async create<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    const { apiVersion, kind, metadata } = object;
    const path = resourcePath({ apiVersion, kind, namespace: metadata.namespace });
    const request = { method: "POST", path, query: writeQuery(options), body: object } as const;
    return asKind(await this.http.json(request, options), object) as T;
  }

  async update<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    const { apiVersion, kind, metadata } = object;
    const path = resourcePath({ apiVersion, kind, namespace: metadata.namespace, name: metadata.name });
    const request = { method: "PUT", path, query: writeQuery(options), body: object } as const;
    return asKind(await this.http.json(request, options), object) as T;
  }

  async patch<T extends KubeObject>(
    reference: ObjectReference,
    patch: Patch,
    options: WriteOptions,
  ): Promise<T> {
    const apply = patch.type === "apply" ? { fieldManager: patch.fieldManager, force: patch.force } : {};
    const request = {
      method: "PATCH",
      path: resourcePath(reference),
      query: { ...writeQuery(options), ...apply },
      contentType: patchContentTypes[patch.type],
      body: patch.body,
    } as const;
    return asKind(await this.http.json(request, options), reference) as T;
  }

  async delete(reference: ObjectReference, options: DeleteOptions): Promise<void> {
    const { uid, resourceVersion, gracePeriodSeconds } = options;
    const preconditions = {
      ...(uid !== undefined && { uid }),
      ...(resourceVersion !== undefined && { resourceVersion }),
    };
    const grace = gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds };
    // With a body, the server ignores the options in the query (apiserver v0.37, handlers/delete.go).
    const dryRun = options.dryRun ? { dryRun: ["All"] } : {};
    const body = { apiVersion: "v1", kind: "DeleteOptions", preconditions, ...grace, ...dryRun };
    await this.http.json({ method: "DELETE", path: resourcePath(reference), body }, options);
  }

  async evict(
    { uid, ...pod }: NamedInNamespace & { readonly uid?: string },
    options: WriteOptions,
  ): Promise<void> {
    const path = resourcePath({ apiVersion: "v1", kind: "Pod", ...pod, subresource: "eviction" });
    const only = uid === undefined ? {} : { deleteOptions: { preconditions: { uid } } };
    const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: pod, ...only };
    await this.http.json({ method: "POST", path, query: writeQuery(options), body }, options);
  }

  async createToken(
    serviceAccount: NamedInNamespace,
    request: TokenRequest,
    options: CallOptions,
  ): Promise<{ readonly token: string; readonly expirationTimestamp: string }> {
    const { boundPod, ...spec } = request;
    const boundObjectRef = boundPod && { apiVersion: "v1", kind: "Pod", ...boundPod };
    const address = { apiVersion: "v1", kind: "ServiceAccount", ...serviceAccount, subresource: "token" };
    const body = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: { ...spec, ...(boundObjectRef && { boundObjectRef }) },
    };
    const answer = (await this.http.json({ method: "POST", path: resourcePath(address), body }, options)) as {
      readonly status: { readonly token: string; readonly expirationTimestamp: string };
    };
    return answer.status;
  }

  /** The API server's minor version: 37 for 1.37, also if the server reports `37+`. */
  async minorVersion(options: CallOptions): Promise<number> {
    const answer = await this.http.json({ method: "GET", path: "/version" }, options);
    const minor = Number.parseInt(String(readRecord(answer)?.["minor"]), 10);
    if (Number.isNaN(minor))
      throw new ApiError({ status: 0, reason: "InvalidAnswer", message: "/version has no minor version" });
    return minor;
  }

  /** Closes the connection; calls in flight and watches end. */
  close(): void {
    this.http.close();
  }

  #filterFor({ kind }: Collection, { keep, onDropped }: ListOptions): ObjectFilter {
    if (!keep) return this.#filter;
    return new ObjectFilter({ [kind]: keep }, (dropped) => {
      this.#onDropped(dropped);
      onDropped?.(dropped);
    });
  }

  async #listOne<T extends KubeObject>(
    reference: ObjectReference,
    options: ReadOptions,
  ): Promise<KubeList<T>> {
    const { apiVersion, kind, name, namespace } = reference;
    const address = { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
    try {
      return { resourceVersion: "", items: [await this.get<T>(address, options)] };
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return { resourceVersion: "", items: [] };
      throw error;
    }
  }
}

function writeQuery({ fieldManager, dryRun = false }: WriteOptions): Record<string, string | undefined> {
  return { fieldManager, dryRun: dryRun ? "All" : undefined };
}
