import type {
  CallOptions,
  Collection,
  KubeApi,
  ObjectReference,
  WatchEvent,
  WatchOptions,
} from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";

/** A call on its way to the API server. */
export interface ApiCall {
  readonly verb: Exclude<keyof KubeApi, "watch">;
  readonly kind: string;
  readonly options: CallOptions;
  /** The object of a create or update. */
  readonly object?: KubeObject;
}

export type Reads = Pick<KubeApi, "get" | "list">;

/** Makes the call, optionally with another signal or against another state of the server. */
export type MakeCall<T> = (changed?: Pick<CallOptions, "signal">, reads?: Reads) => Promise<T>;

/**
 * An API whose calls all go through `pass`, which may delay, repeat, refuse or record them. Watches go straight
 * through.
 */
export abstract class InterceptedApi implements KubeApi {
  protected api: KubeApi;

  constructor(api: KubeApi) {
    this.api = api;
  }

  protected abstract pass<T>(call: ApiCall, make: MakeCall<T>): Promise<T>;

  readonly get: KubeApi["get"] = (reference: ObjectReference, options) =>
    this.pass({ verb: "get", kind: reference.kind, options }, (changed, reads = this.api) =>
      reads.get(reference, merged(options, changed)),
    );

  readonly list: KubeApi["list"] = (collection, options) =>
    this.pass({ verb: "list", kind: collection.kind, options }, (changed, reads = this.api) =>
      reads.list(collection, merged(options, changed)),
    );

  readonly create: KubeApi["create"] = (object, options) =>
    this.pass({ verb: "create", kind: object.kind, options, object }, (changed) =>
      this.api.create(object, merged(options, changed)),
    );

  readonly update: KubeApi["update"] = (object, options) =>
    this.pass({ verb: "update", kind: object.kind, options, object }, (changed) =>
      this.api.update(object, merged(options, changed)),
    );

  readonly patch: KubeApi["patch"] = (reference, patch, options) =>
    this.pass({ verb: "patch", kind: reference.kind, options }, (changed) =>
      this.api.patch(reference, patch, merged(options, changed)),
    );

  readonly delete: KubeApi["delete"] = (reference, options) =>
    this.pass({ verb: "delete", kind: reference.kind, options }, (changed) =>
      this.api.delete(reference, merged(options, changed)),
    );

  readonly evict: KubeApi["evict"] = (pod, options) =>
    this.pass({ verb: "evict", kind: "Pod", options }, (changed) =>
      this.api.evict(pod, merged(options, changed)),
    );

  readonly createToken: KubeApi["createToken"] = (account, request, options) =>
    this.pass({ verb: "createToken", kind: "ServiceAccount", options }, (changed) =>
      this.api.createToken(account, request, merged(options, changed)),
    );

  watch<T extends KubeObject>(collection: Collection, options: WatchOptions): AsyncIterable<WatchEvent<T>> {
    return this.api.watch<T>(collection, options);
  }
}

/** Unchanged options stay the caller's own object, whose signal may be a getter. */
function merged<T extends CallOptions>(options: T, changed: Pick<CallOptions, "signal"> | undefined): T {
  return changed ? { ...options, ...changed } : options;
}
