import type {
  CallOptions,
  Collection,
  KubeApi,
  ObjectReference,
  WatchEvent,
  WatchOptions,
} from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import type { ConformanceTarget } from "./ConformanceTarget.ts";
import { neverAborted } from "../../../../testkit/api/neverAborted.ts";

export interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

type Events = WatchEvent<ConfigMap>[];

/** Holds the target of a run once it is open, and the helpers that most cases use. */
export class Suite {
  #target: ConformanceTarget | undefined;

  open(target: ConformanceTarget): void {
    this.#target = target;
  }

  /** Options for one call. The timeout starts now. */
  get call(): CallOptions {
    return { signal: neverAborted };
  }

  get target(): ConformanceTarget {
    if (!this.#target) throw new Error("the target is not open yet");
    return this.#target;
  }

  get api(): KubeApi {
    return this.target.api;
  }

  get namespace(): string {
    return this.target.namespace;
  }

  configMap(name: string, fields: Partial<ConfigMap> = {}): ConfigMap {
    const metadata = { name, namespace: this.namespace, ...fields.metadata };
    return { apiVersion: "v1", kind: "ConfigMap", ...fields, metadata };
  }

  reference(name: string, kind = "ConfigMap", apiVersion = "v1"): ObjectReference {
    return { apiVersion, kind, namespace: this.namespace, name };
  }

  labelled(set: string): Collection {
    return { apiVersion: "v1", kind: "ConfigMap", namespace: this.namespace, labelSelector: `set=${set}` };
  }

  inSet(set: string, name: string, data: Record<string, string> = {}): ConfigMap {
    return this.configMap(name, { data, metadata: { labels: { set } } });
  }

  /** Collects a watch's events, and stops the watch as soon as `enough` returns true. */
  async collect(
    collection: Collection,
    watch: Partial<WatchOptions> & { readonly resourceVersion: string },
    enough: (events: Events) => boolean,
  ): Promise<Events> {
    const events: Events = [];
    const stop = new AbortController();
    const all = AbortSignal.any([this.call.signal, stop.signal, ...(watch.signal ? [watch.signal] : [])]);
    const settings = { timeoutSeconds: 30, maxSilence: 40_000, ...watch, signal: all };
    for await (const event of this.api.watch<ConfigMap>(collection, settings)) {
      events.push(event);
      if (enough(events)) stop.abort();
    }
    return events;
  }
}
