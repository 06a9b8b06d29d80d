import { prefix } from "../../../lib/contract/names.ts";
import { readRecord } from "../../../lib/contract/readFields.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";
import { hasEnded } from "../../../lib/inject/Pod.ts";
import { isTerminating } from "./podHealth.ts";
import type { PodObservation, PodSurvey } from "./surveyPods.ts";

/** What the next leader must know about an evicted pod. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The controller that replaces the pod, as controllerOf names it. */
  readonly controller: string;
  /** The uids of the controller's other pods at that time. */
  readonly siblings: readonly string[];
}

/** Records the last evicted pod on the provisioner's Lease, until the pod is back. Renewals keep the annotation. */
export const evictedAnnotation = `${prefix}evicted`;

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The last evicted pod; undefined if it is back, or if the annotation was edited and can't be read. */
export function readEviction({ metadata }: Lease): Eviction | undefined {
  const noted = readRecord<Eviction>(parse(metadata.annotations?.[evictedAnnotation] ?? ""));
  if (!noted || !Array.isArray(noted.siblings)) return undefined;
  const texts: readonly unknown[] = [
    noted.namespace,
    noted.name,
    noted.uid,
    noted.controller,
    ...noted.siblings,
  ];
  return texts.every((text) => typeof text === "string") ? (noted as Eviction) : undefined;
}

/** The Lease with this eviction, or with none. */
export function noteEviction(lease: Lease, eviction: Eviction | undefined): Lease {
  const { [evictedAnnotation]: _last, ...others } = lease.metadata.annotations ?? {};
  const noted = eviction && { [evictedAnnotation]: JSON.stringify(eviction) };
  return { ...lease, metadata: { ...lease.metadata, annotations: { ...others, ...noted } } };
}

/**
 * Namespace, kind and name of the controller that replaces the pod. A restarted Deployment has another ReplicaSet, but
 * their names differ only in the end, the value of the label pod-template-hash (Kubernetes, "Deployments").
 */
export function controllerOf({ metadata }: ClusterPod): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  const { "pod-template-hash": hash } = metadata.labels ?? {};
  const end = hash === undefined ? "" : `-${hash}`;
  return owner && `${metadata.namespace ?? ""}/${owner.kind}/${owner.name.replace(end, "")}`;
}

/** The record of this pod's eviction. */
export function describeEviction(pod: ClusterPod, { bare, injected }: PodObservation): Eviction {
  const { namespace = "", name = "", uid = "" } = pod.metadata;
  const controller = controllerOf(pod) ?? "";
  const siblings = [...bare, ...injected]
    .filter((other) => controllerOf(other) === controller && other.metadata.uid !== uid)
    .map(({ metadata }) => metadata.uid ?? "");
  return { namespace, name, uid, controller, siblings };
}

/** Pods that the evicted pod's controller has created since. */
export function replacementsOf(
  { controller, siblings, uid }: Eviction,
  pods: readonly ClusterPod[],
): readonly ClusterPod[] {
  return pods.filter(
    (pod) => controllerOf(pod) === controller && ![uid, ...siblings].includes(pod.metadata.uid ?? ""),
  );
}

/**
 * Forgets the last evicted pod once its replacement has an agent or needs none, or its namespace is no longer enabled.
 * Also forgets it if the pod still runs: the server refused the eviction, or the leader ended before it asked.
 */
export function forgetReplaced(
  evicted: Eviction | undefined,
  { missing }: PodSurvey,
  { bare, injected, namespaces }: PodObservation,
): Eviction | undefined {
  if (!evicted || !namespaces.has(evicted.namespace)) return undefined;
  const pods = [...injected, ...bare];
  const isThere = pods.some((pod) => pod.metadata.uid === evicted.uid && !isTerminating(pod));
  const isBack = replacementsOf(evicted, pods).some((pod) => !hasEnded(pod) && !missing.includes(pod));
  return isThere || isBack ? undefined : evicted;
}
