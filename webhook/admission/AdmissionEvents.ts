import { labels } from "../../lib/contract/names.ts";
import type { EventNote, EventRecorder } from "../../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { TokenBucket } from "../../lib/runtime/TokenBucket.ts";

export interface AdmissionEventsOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** A label selector that a namespace must match besides `injection=enabled`; empty selects all. */
  readonly namespaceSelector: string;
  readonly events: Pick<EventRecorder, "record">;
}

/** Milliseconds after which the watch is reopened. */
const watchAgeMs = 60_000;

/** Events in one namespace: the rate of a rollout. */
const namespaceRate = { burst: 30, interval: 2_000 };

/** Events in all namespaces together. */
const clusterRate = { burst: 150, interval: 400 };

/**
 * Writes Events about reviewed pods, only in enabled namespaces and at the rate of a rollout in each. Any client that
 * reaches the port can post reviews for any namespace, and each Event is an object in the API server. Until the enabled
 * namespaces are known there are no Events, only the warnings in the response.
 */
export class AdmissionEvents {
  readonly #options: AdmissionEventsOptions;
  readonly #namespaces: Reflector<KubeObject>;
  readonly #all = new TokenBucket(clusterRate);
  /** By namespace; an absent one is full. */
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(options: AdmissionEventsOptions) {
    const { api, clock, random, log, namespaceSelector } = options;
    const enabled = `${labels.injection}=enabled`;
    const labelSelector = namespaceSelector === "" ? enabled : `${enabled},${namespaceSelector}`;
    this.#options = options;
    this.#namespaces = new Reflector({
      api,
      clock,
      random,
      collection: { apiVersion: "v1", kind: "Namespace", labelSelector },
      metadataOnly: true,
      maxAge: watchAgeMs,
      onChange: () => undefined,
      onFailure: (error) =>
        log.warn(
          { event: "event.failed", err: error },
          `can't watch enabled namespaces: ${error.message}; Events use the last known ones`,
        ),
    });
  }

  /** Watches enabled namespaces until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#namespaces.run(signal);
  }

  record(note: EventNote): void {
    const { events, log } = this.#options;
    const { reason, regarding } = note;
    const where = `Event ${reason} in namespace ${regarding.namespace}`;
    if (!this.#isEnabled(regarding.namespace))
      log.debug({ event: "event.failed", reason }, `dropped ${where}: the namespace is not enabled`);
    else if (!this.#takeToken(regarding.namespace))
      log.debug({ event: "event.failed", reason }, `dropped ${where}: too many Events`);
    else events.record(note);
  }

  #isEnabled(namespace: string): boolean {
    return [...this.#namespaces.items().values()].some(({ metadata }) => metadata.name === namespace);
  }

  #takeToken(namespace: string): boolean {
    const now = this.#options.clock.monotonic();
    for (const [name, bucket] of this.#buckets) if (bucket.isFull(now)) this.#buckets.delete(name);
    const own = this.#buckets.get(namespace) ?? new TokenBucket(namespaceRate);
    const both = [own, this.#all];
    if (both.some((bucket) => bucket.tokens(now) < 1)) return false;
    for (const bucket of both) bucket.take(now);
    this.#buckets.set(namespace, own);
    return true;
  }
}
