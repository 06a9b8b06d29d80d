import { ApiError } from "../../../lib/kube/ApiError.ts";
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
  WatchEnd,
  WatchEvent,
  WatchOptions,
  WriteOptions,
} from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { neverAborted } from "../neverAborted.ts";
import type { JsonObject } from "./JsonObject.ts";
import { ObjectService } from "./ObjectService.ts";
import { Identities, type ValidatingAdmission } from "./ObjectWriter.ts";
import type { TokenUser } from "./ServiceAccountTokens.ts";
import { metadataOf, type StoredObject } from "./StoredObject.ts";
import type { StoreWatch } from "./StoreWatch.ts";
import { type Admission, WebhookAdmission } from "./WebhookAdmission.ts";

export interface MemoryApiOptions {
  readonly clock: Clock;
  /** Admission for new pods. Defaults to mutating webhooks. */
  readonly admission?: Admission;
  /** The final check on each write. There is none by default. */
  readonly validate?: ValidatingAdmission;
  /** Tells several servers apart, whose objects must have different uids. */
  readonly server?: number;
  /** The maximum token lifetime over HTTP, in seconds (kube-apiserver --service-account-max-token-expiration). */
  readonly longestToken?: number;
}

interface NamedInNamespace {
  readonly namespace: string;
  readonly name: string;
}

/**
 * An in-memory Kubernetes API server with administrator access. It has no RBAC and validates only names. Admission
 * consists of mutating webhooks for pods and the `validate` option, so pods need no service account. Its only
 * controller empties deleted namespaces. It waits only for the clock and admission. It is deterministic: the same calls
 * produce the same objects, except for tokens. Objects are frozen.
 */
export class MemoryApi implements KubeApi {
  readonly #objects: ObjectService;
  readonly longestToken: number;

  constructor(options: MemoryApiOptions) {
    const {
      clock,
      admission = new WebhookAdmission(clock),
      validate = () => undefined,
      server = 0,
    } = options;
    this.#objects = new ObjectService(clock, admission, validate, new Identities(server));
    this.longestToken = options.longestToken ?? Infinity;
  }

  get<T extends KubeObject>(reference: ObjectReference, options: ReadOptions): Promise<T> {
    return this.#get(reference, options);
  }

  async list<T extends KubeObject>(collection: Collection, options: ListOptions): Promise<KubeList<T>> {
    options.signal.throwIfAborted();
    const { items, resourceVersion } = shownList<T>(
      this.#objects.list(collection, options.resourceVersion ?? ""),
      options,
    );
    options.onPage?.();
    return { resourceVersion, items: items.slice(0, options.limit) };
  }

  async *watch<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<T>, void, undefined> {
    yield { type: "ENDED", end: yield* this.#events<T>(collection, options) };
  }

  async create<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    options.signal.throwIfAborted();
    return (await this.#objects.create(object as unknown as JsonObject & T, options)) as KubeObject as T;
  }

  async update<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    options.signal.throwIfAborted();
    return this.#objects.update(object as unknown as JsonObject & T, options) as KubeObject as T;
  }

  async patch<T extends KubeObject>(
    reference: ObjectReference,
    patch: Patch,
    options: WriteOptions,
  ): Promise<T> {
    options.signal.throwIfAborted();
    return this.#objects.patch(reference, patch, options) as KubeObject as T;
  }

  async delete(reference: ObjectReference, options: DeleteOptions): Promise<void> {
    options.signal.throwIfAborted();
    this.#objects.delete(reference, options);
  }

  async evict(pod: NamedInNamespace & { readonly uid?: string }, options: WriteOptions): Promise<void> {
    options.signal.throwIfAborted();
    this.#objects.evict(pod, options);
  }

  async createToken(
    serviceAccount: NamedInNamespace,
    request: TokenRequest,
    options: CallOptions,
  ): Promise<{ readonly token: string; readonly expirationTimestamp: string }> {
    options.signal.throwIfAborted();
    return this.#objects.createToken(serviceAccount, request);
  }

  /** Replaces an object's status, as its controller does through the status subresource. */
  async setStatus<T extends KubeObject>(
    reference: ObjectReference,
    status: unknown,
    options: WriteOptions,
  ): Promise<T> {
    options.signal.throwIfAborted();
    return this.#objects.setStatus(reference, status, options) as KubeObject as T;
  }

  /** Creates the objects or replaces them at once, with their status and the namespaces that they lack. */
  put(...objects: readonly KubeObject[]): void {
    for (const object of objects) this.putAs("somebody", object);
  }

  putAs(fieldManager: string, object: KubeObject): void {
    const reference = referenceTo(object);
    const { namespace } = reference;
    const home = { apiVersion: "v1", kind: "Namespace", name: namespace ?? "" };
    if (namespace !== undefined && !this.find(home)) this.put({ ...home, metadata: { name: home.name } });
    const resourceVersion = this.find(reference)?.metadata.resourceVersion;
    const { resourceVersion: _old, ...metadata } = object.metadata;
    const options = { signal: neverAborted, fieldManager };
    if (resourceVersion === undefined) void this.create({ ...object, metadata }, options);
    else void this.update({ ...object, metadata: { ...metadata, resourceVersion } }, options);
    const { status } = object as { readonly status?: unknown };
    if (status !== undefined) void this.setStatus(reference, status, options);
  }

  /** Deletes the object at once. */
  remove(object: KubeObject | ObjectReference): void {
    void this.delete("metadata" in object ? referenceTo(object) : object, { signal: neverAborted });
  }

  /** Returns the stored object without making a request. */
  find(reference: ObjectReference): KubeObject | undefined {
    return this.#objects.find(reference);
  }

  /** The version of the latest write. */
  get version(): number {
    return this.#objects.version;
  }

  /** The history has every write after this version. */
  get oldest(): number {
    return this.#objects.oldest;
  }

  /** Reads the state at `version`, or at the oldest version in the history if `version` is older. */
  asOf(version: number): Pick<KubeApi, "get" | "list"> {
    return {
      get: (reference, options) => this.#get(reference, options, version),
      list: async (collection, options) => {
        options.signal.throwIfAborted();
        return shownList(this.#objects.listAsOf(collection, version), options);
      },
    };
  }

  /** Returns the token's user, or undefined if the token is unknown or expired, or its pod is gone. */
  authenticate(token: string): TokenUser | undefined {
    return this.#objects.authenticate(token);
  }

  /** Forgets the history up to now: watches from older versions end as expired. */
  expire(): void {
    this.#objects.expire();
  }

  async #get<T extends KubeObject>(
    reference: ObjectReference,
    options: ReadOptions,
    version?: number,
  ): Promise<T> {
    options.signal.throwIfAborted();
    return shown(this.#objects.get(reference, version), options) as T;
  }

  async *#events<T extends KubeObject>(
    collection: Collection,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<T>, WatchEnd, undefined> {
    if (options.signal.aborted) return { reason: "aborted" };
    try {
      return yield* this.#shownEvents<T>(this.#objects.watch(collection, options), options);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      return error.status === 410 ? { reason: "expired" } : { reason: "failed", error };
    }
  }

  async *#shownEvents<T extends KubeObject>(
    watch: StoreWatch,
    options: WatchOptions,
  ): AsyncGenerator<WatchEvent<T>, WatchEnd, undefined> {
    const sending = watch.run();
    try {
      for (let sent = await sending.next(); ; sent = await sending.next()) {
        if (sent.done) return sent.value;
        const event = sent.value;
        if (event.type === "BOOKMARK") yield event;
        else yield { type: event.type, object: shown(event.object, options) as T };
      }
    } finally {
      // A consumer that leaves early ends the watch.
      await sending.return({ reason: "aborted" });
    }
  }
}

function referenceTo({ apiVersion, kind, metadata }: KubeObject): ObjectReference {
  const { name = "", namespace } = metadata;
  return { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
}

function shown(object: StoredObject, { metadataOnly = false }: ReadOptions): KubeObject {
  return metadataOnly ? metadataOf(object) : object;
}

function shownList<T extends KubeObject>(
  { resourceVersion, items }: KubeList<StoredObject>,
  options: ReadOptions,
): KubeList<T> {
  return { resourceVersion, items: items.map((item) => shown(item, options) as T) };
}
