import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";
import { ChangeFilter } from "../../../lib/runtime/ChangeFilter.ts";
import type { Notifier } from "../../../lib/runtime/Notifier.ts";
import { describeOutdatedAgent } from "../../../lib/inject/describeOutdatedAgent.ts";
import { countValidators, type PodController, type ValidatorCounts } from "./countValidators.ts";
import { Evictor, type EvictorOptions } from "./Evictor.ts";
import {
  countByNamespace,
  type PodObservation,
  type PodSurvey,
  regardingPod,
  surveyPods,
  type SurveyOptions,
} from "./surveyPods.ts";

/** The survey's metrics. A namespace that a map lacks has 0. */
export interface SurveyMetrics {
  pods(missing: ReadonlyMap<string, number>, outdated: ReadonlyMap<string, number>): void;
  validators(counts: ValidatorCounts): void;
  evicted(): void;
}

interface SurveyorOptions extends EvictorOptions, Omit<SurveyOptions, "serverMinor"> {
  readonly metrics: SurveyMetrics;
  /** The API server's minor version; undefined while unknown. */
  readonly serverMinor: () => number | undefined;
  readonly remediation: "off" | "evict";
  /** Undefined until every watch has synced. */
  readonly observe: () => PodObservation | undefined;
  readonly controllers: () => readonly PodController[];
  /** Notified when the pods change. */
  readonly changed: Notifier;
}

/** Milliseconds to wait for a rollout's other changes. */
const debounceMs = 2_000;

/** Milliseconds between two surveys without an event. */
const resyncPeriodMs = 30_000;

/**
 * Reports validator pods without an agent or with an outdated one: in metrics, in an Event on each pod, and in the log
 * when they change. It also counts the validators by their state. If configured, it passes those without an agent
 * to the Evictor.
 */
export class Surveyor {
  readonly #options: SurveyorOptions;
  readonly #evictor: Evictor | undefined;
  readonly #reported = new ChangeFilter();

  constructor(options: SurveyorOptions) {
    this.#options = options;
    this.#evictor = options.remediation === "evict" ? new Evictor(options) : undefined;
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { changed, clock, metrics } = this.#options;
    try {
      for (;;) {
        await clock.sleep(debounceMs, signal);
        await this.#survey(signal);
        await changed.wait(clock, resyncPeriodMs, signal);
      }
    } finally {
      metrics.pods(new Map(), new Map());
      metrics.validators(new Map());
    }
  }

  async #survey(signal: AbortSignal): Promise<void> {
    const { controllers, metrics, observe, serverMinor } = this.#options;
    const [observed, minor] = [observe(), serverMinor()];
    if (!observed || minor === undefined) return;
    const survey = surveyPods(observed, { ...this.#options, serverMinor: minor });
    metrics.pods(countByNamespace(survey.missing), countByNamespace(survey.outdated));
    metrics.validators(countValidators(observed, controllers()));
    this.#report(survey);
    await this.#evictor?.evictNext(observed, survey, signal);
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
    if (missing.length + outdated.length === 0 && !this.#reported.has("pods")) return;
    if (!this.#reported.changed("pods", JSON.stringify(report))) return;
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

  #record(pod: ClusterPod, type: "Normal" | "Warning", reason: string, note: string): void {
    this.#options.events.record({ regarding: regardingPod(pod), type, reason, action: "Survey", note });
  }
}
