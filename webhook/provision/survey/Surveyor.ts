import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { EventRecorder } from "../../../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { Notifier } from "../../../lib/runtime/Notifier.ts";
import { describeOutdatedAgent } from "../../inject/describeOutdatedAgent.ts";
import type { InjectionSettings } from "../../inject/injectionSettings.ts";
import type { planInjection } from "../../inject/planInjection.ts";
import type { NamespaceLimits } from "../../inject/resources/findObstacles.ts";
import { describeEviction, forgetReplaced, noteEviction, readEviction } from "./Eviction.ts";
import { planRemediation } from "./planRemediation.ts";
import {
  countByNamespace,
  type PodObservation,
  type PodSurvey,
  regardingPod,
  surveyPods,
} from "./surveyPods.ts";

/** The survey's metrics. A namespace that a map lacks has 0. */
export interface SurveyMetrics {
  pods(missing: ReadonlyMap<string, number>, outdated: ReadonlyMap<string, number>): void;
  evicted(): void;
}

interface SurveyorOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: SurveyMetrics;
  readonly events: Pick<EventRecorder, "record">;
  readonly settings: InjectionSettings;
  /** Undefined while unknown. */
  readonly serverMinor: () => number | undefined;
  /** A namespace's rules for the resources of pods; absent: none. */
  readonly limits?: (namespace: string) => NamespaceLimits;
  /** What decides about new pods: the webhook (default), or the injection policy. */
  readonly plan?: typeof planInjection;
  readonly remediation: "off" | "evict";
  /** The Lease that elects the provisioner. It notes the last evicted pod for the next leader. */
  readonly lease: { readonly namespace: string; readonly name: string };
  /** Undefined until every watch has synced. */
  readonly observe: () => PodObservation | undefined;
  /** Notified when the pods change. */
  readonly changed: Notifier;
}

const unlimited: NamespaceLimits = { ranges: [], quotas: [] };

/** Milliseconds to wait for a rollout's other changes. */
const settle = 2_000;

const period = 30_000;

/** Milliseconds between two evictions: a validator needs time to catch up, and the watches to show what happened. */
const spacing = 60_000;

/**
 * Reports validator pods without an agent or with an outdated one: in metrics, in an Event on each pod, and in the log
 * when they change. If configured, evicts those without an agent, one at a time (planRemediation) and at most one a
 * minute, in the whole cluster and under all leaders.
 */
export class Surveyor {
  readonly #options: SurveyorOptions;
  #reported = "";
  /** The last attempt; before the first one, when this replica began to lead. In monotonic milliseconds. */
  #evictedAt: number;
  /** The uids of pods that the server refused to evict, such as for a PodDisruptionBudget; the latest last. */
  #refused: readonly string[] = [];
  /** Why no pod is evicted. */
  #waitsFor: string | undefined;

  constructor(options: SurveyorOptions) {
    this.#options = options;
    this.#evictedAt = options.clock.monotonic();
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const {
      changed,
      clock,
      limits = () => unlimited,
      metrics,
      observe,
      plan,
      serverMinor,
      settings,
    } = this.#options;
    try {
      for (;;) {
        await clock.sleep(settle, signal);
        const observed = observe();
        const minor = serverMinor();
        if (observed && minor !== undefined)
          await this.#look(
            observed,
            surveyPods(observed, { settings, serverMinor: minor, limits, ...(plan && { plan }) }),
            signal,
          );
        await changed.wait(clock, period, signal);
      }
    } finally {
      metrics.pods(new Map(), new Map());
    }
  }

  async #look(observed: PodObservation, survey: PodSurvey, signal: AbortSignal): Promise<void> {
    const { clock, metrics, remediation } = this.#options;
    metrics.pods(countByNamespace(survey.missing), countByNamespace(survey.outdated));
    this.#report(survey);
    if (remediation === "off" || clock.monotonic() - this.#evictedAt < spacing) return;
    try {
      this.#explain(await this.#remediate(observed, survey, signal));
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      // After a conflict with a renewal of the Lease, the next look tries again.
      if (error.status !== 409 && survey.missing.length > 0)
        this.#explain(`the provisioner's Lease can't be read or written: ${error.message}`);
    }
  }

  /**
   * Evicts a pod, if one may be, or resolves with the reason why none is. The Lease notes the pod first, and refuses
   * that if it has changed since it was read: no other leader evicts a second pod meanwhile.
   */
  async #remediate(
    observed: PodObservation,
    survey: PodSurvey,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { api, lease: address } = this.#options;
    const reference = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", ...address };
    const lease = await api.get<Lease>(reference, { signal });
    const noted = readEviction(lease);
    const evicted = forgetReplaced(noted, survey, observed);
    const plan = planRemediation(survey, observed, evicted, this.#refused);
    if (plan.action === "evict") {
      await api.update(noteEviction(lease, describeEviction(plan.pod, observed)), { signal });
      await this.#evict(plan.pod, signal);
    } else if (noted && !evicted) await api.update(noteEviction(lease, undefined), { signal });
    return plan.action === "wait" ? plan.reason : undefined;
  }

  #explain(reason: string | undefined): void {
    if (reason !== undefined && reason !== this.#waitsFor)
      this.#options.log.warn(
        { event: "eviction.waiting" },
        `evicting no pod without an agent for now: ${reason}`,
      );
    this.#waitsFor = reason;
  }

  #report({ missing, outdated }: PodSurvey): void {
    const { log, settings } = this.#options;
    for (const pod of missing)
      this.#record(
        pod,
        "Warning",
        "AgentMissing",
        "this validator has no peer agent, because the webhook was unavailable or the namespace not yet enabled when it was created; kubectl stellar-peers rollout --restart adds one",
      );
    for (const pod of outdated)
      this.#record(
        pod,
        "Normal",
        "AgentOutdated",
        `its peer agent ${describeOutdatedAgent(pod, settings) ?? "is outdated"}; kubectl stellar-peers rollout updates it`,
      );
    const names = (pods: readonly ClusterPod[]): string[] =>
      pods.map(({ metadata }) => `${metadata.namespace ?? ""}/${metadata.name ?? ""}`).toSorted();
    const report = { missing: names(missing), outdated: names(outdated) };
    const text = JSON.stringify(report);
    if (text === this.#reported || (this.#reported === "" && missing.length + outdated.length === 0)) return;
    this.#reported = text;
    const level = missing.length > 0 ? "warn" : "info";
    log[level](
      {
        event: "pods.surveyed",
        missing: report.missing.slice(0, 20),
        outdated: report.outdated.slice(0, 20),
      },
      `${missing.length} validator pods have no agent, ${outdated.length} an outdated one; run kubectl stellar-peers rollout --restart`,
    );
  }

  async #evict(pod: ClusterPod, signal: AbortSignal): Promise<void> {
    const { api, clock, log, metrics } = this.#options;
    const { namespace = "", name = "", uid = "" } = pod.metadata;
    this.#evictedAt = clock.monotonic();
    try {
      await api.evict({ namespace, name, uid }, { signal });
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      this.#refused = [...this.#refused.filter((other) => other !== uid), uid];
      if (error.status !== 404)
        log.warn(
          { event: "eviction.failed", err: error },
          `can't evict ${namespace}/${name}: ${error.message}; the next attempt is in a minute`,
        );
      return;
    }
    metrics.evicted();
    log.info({ event: "pod.evicted" }, `evicted ${namespace}/${name}; its replacement gets an agent`);
    this.#record(pod, "Normal", "AgentEvicted", "evicted, because the replacement gets a peer agent");
  }

  #record(pod: ClusterPod, type: "Normal" | "Warning", reason: string, note: string): void {
    this.#options.events.record({ regarding: regardingPod(pod), type, reason, action: "Survey", note });
  }
}
