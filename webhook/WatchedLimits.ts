import { labels } from "../lib/contract/names.ts";
import type { Collection, KubeApi } from "../lib/kube/KubeApi.ts";
import type { KubeObject } from "../lib/kube/KubeObject.ts";
import { type Cache, inNamespaces, ReflectorSet, type Watch } from "../lib/kube/reflector/ReflectorSet.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import type { Log } from "../lib/runtime/Log.ts";
import { Notifier } from "../lib/runtime/Notifier.ts";
import type { Random } from "../lib/runtime/Random.ts";
import { readLimitRange } from "../lib/inject/resources/LimitRange.ts";
import type { NamespaceLimits } from "../lib/inject/resources/findObstacles.ts";
import { readResourceQuota } from "../lib/inject/resources/ResourceQuota.ts";

export interface WatchedLimitsOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

/** Milliseconds after which a watch is reopened. */
const watchAgeMs = 60_000;

const limitRanges: Watch = { collection: { apiVersion: "v1", kind: "LimitRange" } };

const quotas: Collection = { apiVersion: "v1", kind: "ResourceQuota" };

const enabledNamespaces: Watch = {
  collection: { apiVersion: "v1", kind: "Namespace", labelSelector: `${labels.injection}=enabled` },
  metadataOnly: true,
};

function objectsOf({ reflector }: Cache, namespace: string): readonly KubeObject[] {
  return [...reflector.items().values()].filter(({ metadata }) => metadata.namespace === namespace);
}

function isSynced({ reflector }: Cache): boolean {
  return reflector.synced();
}

/**
 * Watches the limits of namespaces, reduced to the fields that affect pods (keptFields). LimitRanges rarely change, and
 * the injection policy needs them before a namespace is enabled. ResourceQuotas change with every pod, so only those of
 * enabled namespaces are watched. If the API server refuses the watches, agents get the resources in the settings.
 */
export class WatchedLimits {
  /** Notified when the limits may have changed. */
  readonly changed = new Notifier();
  readonly #caches: ReflectorSet;
  #ranges: Cache | undefined;
  /** The caches that are needed now. */
  #needed: readonly Cache[] = [];
  #ready = false;

  constructor({ api, clock, random, log }: WatchedLimitsOptions) {
    this.#caches = new ReflectorSet({
      api,
      clock,
      random,
      maxAge: watchAgeMs,
      onChange: () => {
        this.#updateWatches();
        this.changed.notify();
      },
      onFailure: ({ kind }, error) =>
        log.warn(
          { event: "limits.failed", err: error },
          `can't watch ${kind}s: ${error.message}; agents' resources follow the last known ones`,
        ),
    });
  }

  /** Watches until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    this.#updateWatches();
    await this.#caches.run(signal);
  }

  /** True once each watch has synced or failed. It stays true if a namespace is enabled later. */
  ready(): boolean {
    return this.#ready;
  }

  /** True if all limits are known. Unlike `ready`, it is false until a failed watch syncs. */
  synced(): boolean {
    return this.#ready && this.#needed.every(isSynced);
  }

  /** The limits by namespace, with quotas only for the `enabled` ones. */
  all(enabled: ReadonlySet<string>): ReadonlyMap<string, NamespaceLimits> {
    const ranges = [...(this.#ranges?.reflector.items().values() ?? [])];
    const namespaces = new Set([...enabled, ...ranges.map(({ metadata }) => metadata.namespace ?? "")]);
    return new Map(
      [...namespaces].toSorted().map((namespace) => {
        const limits = this.of(namespace);
        return [namespace, enabled.has(namespace) ? limits : { ...limits, quotas: [] }];
      }),
    );
  }

  of(namespace: string): NamespaceLimits {
    const covers = ({ watch: { collection } }: Cache): boolean =>
      collection.kind === quotas.kind && (collection.namespace ?? namespace) === namespace;
    const cache = this.#caches.caches().find((each) => covers(each) && isSynced(each));
    return {
      ranges: this.#ranges ? objectsOf(this.#ranges, namespace).map(readLimitRange) : [],
      quotas: cache ? objectsOf(cache, namespace).map(readResourceQuota) : [],
    };
  }

  /** Watches the quotas of the enabled namespaces, or of all while those can't be listed. */
  #updateWatches(): void {
    this.#ranges = this.#caches.get(limitRanges);
    const namespaces = this.#caches.get(enabledNamespaces);
    const { reflector } = namespaces;
    const isUnlistable = !reflector.synced() && reflector.failure() !== undefined;
    const names = [...reflector.items().values()].map(({ metadata }) => metadata.name ?? "");
    const own = (isUnlistable ? [quotas] : inNamespaces(quotas, names)).map((collection) =>
      this.#caches.get({ collection }),
    );
    this.#needed = [this.#ranges, ...(isUnlistable ? [] : [namespaces]), ...own];
    this.#ready ||= this.#needed.every((cache) => isSynced(cache) || cache.errorStreak !== undefined);
    this.#caches.prune(own.every(isSynced));
  }
}
