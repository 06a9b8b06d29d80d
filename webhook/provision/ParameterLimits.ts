import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import { ChangeFilter } from "../../lib/runtime/ChangeFilter.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { InjectionSettings } from "../../lib/inject/injectionSettings.ts";
import type { NamespaceLimits } from "../../lib/inject/resources/findObstacles.ts";
import { foldLimits } from "../../lib/policy/foldLimits.ts";
import { RetryBackoff } from "./write/RetryBackoff.ts";

export interface ParameterLimitsOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: InjectionSettings;
  /** The ConfigMap in `peersNamespace` that the injection policy reads. */
  readonly parameter: string;
  /** The limits by namespace; undefined until they are known. */
  readonly limits: () => ReadonlyMap<string, NamespaceLimits> | undefined;
  /** Notified when the limits change. */
  readonly changed: Notifier;
  /** The API server's minor version; undefined while unknown. */
  readonly serverMinor: () => number | undefined;
  /** Reports whether the parameter exists. Without it, the API server injects nothing. */
  readonly onFound: (found: boolean) => void;
}

/** Milliseconds between two reconciles without an event. */
const resyncPeriodMs = 15_000;

/**
 * Bounds of the delay before a reconcile, in milliseconds. Each pod that comes or goes changes a quota, so the delay
 * grows to keep reconciles at a tenth of the time.
 */
const debounceMs = { least: 200, most: 2_000 };

const fieldManager = "stellar-peer-discovery-limits";

/**
 * Keeps the LimitRanges and ResourceQuotas of all namespaces in the injection policy's parameter, with its own field
 * manager: the chart owns the rest of that ConfigMap, and an upgrade does not remove these entries.
 */
export class ParameterLimits {
  readonly #options: ParameterLimitsOptions;
  readonly #parameter: Reflector<ConfigMap>;
  readonly #retries: RetryBackoff;
  readonly #reported = new ChangeFilter();
  #written = "";

  constructor(options: ParameterLimitsOptions) {
    this.#options = options;
    this.#retries = new RetryBackoff(options.random);
    // A parameter that exists from the start is no news.
    this.#reported.changed("found", true);
    const { parameter: name, settings, changed } = options;
    this.#parameter = new Reflector<ConfigMap>({
      ...options,
      collection: { apiVersion: "v1", kind: "ConfigMap", namespace: settings.peersNamespace, name },
      maxAge: 30_000,
      onChange: () => changed.notify(),
      onFailure: (error) => this.#failed("read", error),
    });
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await runTasks(
        {
          "watch of the injection parameter": (inner) => this.#parameter.run(inner),
          "limits in the injection parameter": (inner) => this.#loop(inner),
        },
        signal,
      );
    } finally {
      // Resets the metric: only the leader reports a missing parameter.
      this.#options.onFound(true);
    }
  }

  async #loop(signal: AbortSignal): Promise<void> {
    const { changed, clock } = this.#options;
    for (;;) {
      const began = clock.monotonic();
      await this.#reconcile(signal);
      const rest = Math.min(debounceMs.most, 10 * (clock.monotonic() - began));
      await changed.wait(clock, resyncPeriodMs, signal);
      await clock.sleep(Math.max(debounceMs.least, rest), signal);
    }
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    const { limits, onFound, serverMinor, settings } = this.#options;
    if (!this.#parameter.synced()) return;
    const [parameter] = this.#parameter.items().values();
    this.#reportFound(parameter !== undefined);
    onFound(parameter !== undefined);
    const [known, minor] = [limits(), serverMinor()];
    if (!parameter || !known || minor === undefined) return;
    const folded = [...known].map(([namespace, own]) => foldLimits(namespace, own, settings, minor));
    const data: Readonly<Record<string, string>> = Object.assign({}, ...folded);
    const text = JSON.stringify(data);
    const isStored = Object.entries(data).every(([key, value]) => parameter.data?.[key] === value);
    if (isStored && text === this.#written) return;
    if (await this.#write(parameter, data, signal)) this.#written = text;
  }

  /** Resolves with true if the data is written. After a refusal, it waits longer each time. */
  async #write(parameter: ConfigMap, data: ConfigMap["data"], signal: AbortSignal): Promise<boolean> {
    const { api, clock } = this.#options;
    const { apiVersion, kind, metadata } = parameter;
    const { name = "", namespace = "", resourceVersion } = metadata;
    if (!this.#retries.isDue(name, clock.monotonic())) return false;
    const body = { apiVersion, kind, metadata: { name, namespace, resourceVersion }, data };
    try {
      const reference = { apiVersion, kind, name, namespace };
      await api.patch(reference, { type: "apply", fieldManager, force: true, body }, { signal });
      this.#retries.forget(name);
      this.#reported.forget("refused");
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      // The parameter has changed; the watch triggers another reconcile.
      if (error.status === 409) return false;
      this.#retries.failed(name, clock.monotonic(), error.retryAfter);
      if (this.#reported.changed("refused")) this.#failed("written", error);
      return false;
    }
  }

  #reportFound(found: boolean): void {
    const { log, parameter, settings } = this.#options;
    if (!this.#reported.changed("found", found)) return;
    const what = `ConfigMap ${settings.peersNamespace}/${parameter}`;
    if (found) log.info({ event: "policy.parameter.found" }, `${what} is there again: pods get agents`);
    else
      log.error(
        { event: "policy.parameter.missing" },
        `${what} is missing: the API server injects no agent; install or upgrade the chart to bring it back`,
      );
  }

  #failed(what: "read" | "written", error: ApiError): void {
    this.#options.log.warn(
      { event: "policy.parameter.failed", err: error },
      `ConfigMap ${this.#options.parameter} can't be ${what}: ${error.message}; new LimitRanges and quotas are not followed meanwhile`,
    );
  }
}
