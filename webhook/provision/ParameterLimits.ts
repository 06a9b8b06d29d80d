import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { InjectionSettings } from "../inject/injectionSettings.ts";
import type { NamespaceLimits } from "../inject/resources/findObstacles.ts";
import { foldLimits } from "../policy/foldLimits.ts";
import { RetryBackoff } from "./write/RetryBackoff.ts";

export interface ParameterLimitsOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: InjectionSettings;
  /** The ConfigMap in `peersNamespace` that the injection policy reads. */
  readonly parameter: string;
  /** Of each namespace that has any; undefined until they are known. */
  readonly limits: () => ReadonlyMap<string, NamespaceLimits> | undefined;
  /** Notified when they have changed. */
  readonly changed: Notifier;
  /** Undefined until it is known. */
  readonly serverMinor: () => number | undefined;
  /** Whether the parameter is there: without it the API server injects nothing. */
  readonly onFound: (found: boolean) => void;
}

/** Milliseconds in which changes gather, and to the next look when nothing calls for one. */
const settle = 200;
const period = 15_000;

/** A look may take a tenth of the time, up to this many milliseconds apart: every pod that comes or goes asks for one. */
const longestRest = 2_000;

const fieldManager = "stellar-peer-discovery-limits";

/**
 * Keeps the LimitRanges and ResourceQuotas of all namespaces in the injection policy's parameter, under a field manager
 * of its own: the rest of that ConfigMap is the chart's, and no upgrade takes these entries away.
 */
export class ParameterLimits {
  readonly #options: ParameterLimitsOptions;
  readonly #parameter: Reflector<ConfigMap>;
  readonly #retries: RetryBackoff;
  #written = "";
  /** The last write was refused, and the log says so. */
  #refused = false;
  #found = true;

  constructor(options: ParameterLimitsOptions) {
    this.#options = options;
    this.#retries = new RetryBackoff(options.random);
    const { parameter: name, settings, changed } = options;
    this.#parameter = new Reflector<ConfigMap>({
      ...options,
      collection: { apiVersion: "v1", kind: "ConfigMap", namespace: settings.peersNamespace, name },
      maxAge: 30_000,
      onChange: () => changed.notify(),
      onFailure: (error) => this.#failed("read", error),
    });
  }

  /** Works until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await runTasks(
        {
          "watch of the injection parameter": (inner) => this.#parameter.run(inner),
          "limits in the injection parameter": (inner) => this.#keep(inner),
        },
        signal,
      );
    } finally {
      // Another replica tells of it from now on.
      this.#options.onFound(true);
    }
  }

  async #keep(signal: AbortSignal): Promise<void> {
    const { changed, clock } = this.#options;
    for (;;) {
      const began = clock.monotonic();
      await this.#look(signal);
      const rest = Math.min(longestRest, 10 * (clock.monotonic() - began));
      await changed.wait(clock, period, signal);
      await clock.sleep(Math.max(settle, rest), signal);
    }
  }

  async #look(signal: AbortSignal): Promise<void> {
    const { limits, onFound, serverMinor, settings } = this.#options;
    if (!this.#parameter.synced()) return;
    const [parameter] = this.#parameter.items().values();
    this.#tell(parameter !== undefined);
    onFound(parameter !== undefined);
    const [known, minor] = [limits(), serverMinor()];
    if (!parameter || !known || minor === undefined) return;
    const folded = [...known].map(([namespace, own]) => foldLimits(namespace, own, settings, minor));
    const data: Readonly<Record<string, string>> = Object.assign({}, ...folded);
    const text = JSON.stringify(data);
    const isThere = Object.entries(data).every(([key, value]) => parameter.data?.[key] === value);
    if (isThere && text === this.#written) return;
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
      this.#retries.settled(name);
      this.#refused = false;
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      // It has changed meanwhile: the watch tells.
      if (error.status === 409) return false;
      this.#retries.failed(name, clock.monotonic(), error.retryAfter);
      if (!this.#refused) this.#failed("written", error);
      this.#refused = true;
      return false;
    }
  }

  #tell(found: boolean): void {
    const { log, parameter, settings } = this.#options;
    if (found === this.#found) return;
    this.#found = found;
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
