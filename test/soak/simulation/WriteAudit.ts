import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { type ApiCall, InterceptedApi, type MakeCall } from "../../../testkit/api/InterceptedApi.ts";
import type { ValidatedWrite } from "../../../testkit/api/memory/ObjectWriter.ts";
import { fence } from "./fence.ts";
import type { StoredList } from "./Rules.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";

interface AuditedCaller {
  /** The pod's identity, as the fence sees it; undefined for callers without a fence. */
  readonly fenced: string | undefined;
  /** Called for each write of the shared list or a copy. */
  readonly onList: (before: StoredList | undefined, after: StoredList) => void;
  readonly onLease: (after: Lease) => void;
}

function isShared(
  object: KubeObject,
  { kind, namespace, name }: (typeof peersObjects)["lease" | "configMap"],
) {
  const { metadata } = object;
  return object.kind === kind && metadata.name === name && metadata.namespace === namespace;
}

/** Applies the chart's admission policies to every write, and records who wrote what. */
export class WriteAudit {
  #caller: AuditedCaller | undefined;
  #lease: Lease | undefined;

  /** Attributes to `caller` all writes that `act` makes before its first `await`. */
  as<T>(caller: AuditedCaller, act: () => T): T {
    this.#caller = caller;
    try {
      return act();
    } finally {
      this.#caller = undefined;
    }
  }

  /** Throws if the policies deny the write. */
  check({ before, after, dryRun }: ValidatedWrite): void {
    const caller = this.#caller;
    if (caller?.fenced !== undefined && before && after) this.#admit(caller.fenced, before, after);
    if (dryRun) return;
    const object = after ?? before;
    if (object && isShared(object, peersObjects.lease)) this.#lease = after;
    if (!caller || !after) return;
    if (after.kind === "ConfigMap" && after.metadata.name === peersObjects.configMap.name)
      caller.onList(before, after);
    if (before && isShared(after, peersObjects.lease)) caller.onLease(after);
  }

  #admit(caller: string, before: KubeObject, after: KubeObject): void {
    if (isShared(before, peersObjects.lease)) fence.lease(caller, before, after);
    if (isShared(before, peersObjects.configMap)) fence.publication(caller, before, after, this.#lease);
  }
}

const audited: ReadonlySet<ApiCall["verb"]> = new Set(["create", "update", "patch"]);

/** The API server as one caller sees it: its admission policies apply, and its writes are recorded. */
export class AuditedApi extends InterceptedApi {
  readonly #audit: WriteAudit;
  readonly #caller: AuditedCaller;

  constructor(api: KubeApi, audit: WriteAudit, caller: AuditedCaller) {
    super(api);
    this.#audit = audit;
    this.#caller = caller;
  }

  protected pass<T>({ verb }: ApiCall, make: MakeCall<T>): Promise<T> {
    return audited.has(verb) ? this.#audit.as(this.#caller, make) : make();
  }
}
