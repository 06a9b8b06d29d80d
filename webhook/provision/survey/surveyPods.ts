import type { EventNote } from "../../../lib/kube/EventRecorder.ts";
import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";
import { describeOutdatedAgent } from "../../../lib/inject/describeOutdatedAgent.ts";
import type { InjectionSettings } from "../../../lib/inject/injectionSettings.ts";
import type { planInjection } from "../../../lib/inject/planInjection.ts";
import { type NamespaceLimits, withoutUsage } from "../../../lib/inject/resources/findObstacles.ts";
import { hasEnded } from "../../../lib/inject/Pod.ts";

/** Pods that have or should have an agent. */
export interface PodObservation {
  /** Enabled namespaces with their labels. */
  readonly namespaces: ReadonlyMap<string, Readonly<Record<string, string>>>;
  readonly injected: readonly ClusterPod[];
  /** Pods without an agent that are validators, or whose label requests one. */
  readonly bare: readonly ClusterPod[];
}

/** Validator pods in enabled namespaces that should be restarted. */
export interface PodSurvey {
  /** They have no agent; a new pod would get one. */
  readonly missing: readonly ClusterPod[];
  /** A new pod would get an agent of another version or image, or with other settings. */
  readonly outdated: readonly ClusterPod[];
}

export interface SurveyOptions {
  readonly settings: InjectionSettings;
  readonly serverMinor: number;
  /** A namespace's rules for the resources of pods: they may leave nothing for an agent. */
  readonly limits: (namespace: string) => NamespaceLimits;
  /** Decides about new pods as the webhook or the injection policy does. */
  readonly plan: typeof planInjection;
}

/**
 * Finds pods that started without an agent, because the webhook was unavailable or the namespace not yet enabled, and
 * pods with an outdated one. Decides with the same function as for new pods.
 */
export function surveyPods(
  { namespaces, injected, bare }: PodObservation,
  { settings, serverMinor, limits, plan }: SurveyOptions,
): PodSurvey {
  const missing = bare.filter((pod) => {
    const { namespace = "" } = pod.metadata;
    const labels = namespaces.get(namespace);
    if (!labels || hasEnded(pod)) return false;
    return (
      plan(pod, {
        settings,
        server: { minor: serverMinor },
        namespace: { name: namespace, labels },
        limits: withoutUsage(limits(namespace), pod, serverMinor),
      }).action === "inject"
    );
  });
  const outdated = injected.filter(
    (pod) =>
      namespaces.has(pod.metadata.namespace ?? "") &&
      !hasEnded(pod) &&
      describeOutdatedAgent(pod, settings) !== undefined,
  );
  return { missing, outdated };
}

export function countByNamespace(pods: readonly ClusterPod[]): ReadonlyMap<string, number> {
  const groups = Map.groupBy(pods, ({ metadata }) => metadata.namespace ?? "");
  return new Map([...groups].map(([namespace, { length }]) => [namespace, length]));
}

/** The pod as the subject of an Event. */
export function regardingPod({
  metadata: { namespace = "", name = "", uid },
}: ClusterPod): EventNote["regarding"] {
  return { apiVersion: "v1", kind: "Pod", namespace, name, ...(uid !== undefined && { uid }) };
}
