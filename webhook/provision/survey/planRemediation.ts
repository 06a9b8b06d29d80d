import { labels, names, prefix } from "../../../lib/contract/names.ts";
import { publicNetwork } from "../../../lib/contract/networks.ts";
import { readRecord } from "../../../lib/contract/readFields.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ClusterPod } from "../../../lib/kube/KubeObject.ts";
import { meshProxies } from "../../inject/agentContainer.ts";
import { hasCompleted, hasEnded, isValidator, wantsAgent } from "../../inject/Pod.ts";
import type { PodObservation, PodSurvey } from "./surveyPods.ts";

/** An evicted pod, as the next leader must know it. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The controller that replaces the pod, as controllerOf names it. */
  readonly controller: string;
  /** The uids of the controller's other pods at that time. */
  readonly siblings: readonly string[];
}

/** On the provisioner's Lease, which renewals leave as it is otherwise: the last evicted pod, until it is back. */
const evictedAnnotation = `${prefix}evicted`;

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

export type RemediationPlan =
  | { readonly action: "nothing" }
  | { readonly action: "evict"; readonly pod: ClusterPod }
  | { readonly action: "wait"; readonly reason: string };

export function isReady({ status }: ClusterPod): boolean {
  return status?.conditions?.some(({ type, status: state }) => type === "Ready" && state === "True") ?? false;
}

function isTerminating({ metadata }: ClusterPod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function nameOf({ metadata }: Pick<ClusterPod, "metadata">): string {
  return `${metadata.namespace ?? ""}/${metadata.name ?? ""}`;
}

/** Containers whose readiness says nothing about Core. */
export const companions: ReadonlySet<string> = new Set([names.container, ...meshProxies, "linkerd-proxy"]);

/**
 * Without a readiness probe, a container is ready as soon as it runs (Kubernetes, "Pod Lifecycle"), but Core may catch
 * up for hours.
 */
function hasReadinessProbe({ spec }: ClusterPod): boolean {
  const containers = spec?.containers ?? [];
  return containers.some(({ name, readinessProbe }) => readinessProbe && !companions.has(name));
}

/**
 * Without a controller, nothing would replace an evicted pod. A Job's pod would lose its work; it never has
 * restartPolicy Always (Kubernetes, "Jobs").
 */
function isReplaceable(pod: ClusterPod): boolean {
  return controllerOf(pod) !== undefined && (pod.spec?.restartPolicy ?? "Always") === "Always";
}

/**
 * Pods without the operator's label may belong to any network. The label tells only public networks apart: for private
 * ones the operator hashes different fields, depending on its version and on how the passphrase is given.
 */
export function mayShareNetwork(one: ClusterPod, other: ClusterPod): boolean {
  const [first, second] = [one, other].map(({ metadata }) => {
    const network = metadata.labels?.[labels.network];
    return network === undefined ? undefined : (publicNetwork(network) ?? "private");
  });
  return first === undefined || second === undefined || first === second;
}

/** Other pods of the operator, such as Horizon's, have no say in whether a quorum stands. */
function mayVote(pod: ClusterPod): boolean {
  return pod.metadata.labels?.[labels.nodeType] === undefined || isValidator(pod) || wantsAgent(pod);
}

/**
 * Namespace, kind and name of the controller that replaces the pod. A restarted Deployment has another ReplicaSet, but
 * their names differ only in the end, the value of the label pod-template-hash (Kubernetes, "Deployments").
 */
function controllerOf({ metadata }: ClusterPod): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  const { "pod-template-hash": hash } = metadata.labels ?? {};
  const end = hash === undefined ? "" : `-${hash}`;
  return owner && `${metadata.namespace ?? ""}/${owner.kind}/${owner.name.replace(end, "")}`;
}

/** What the next leader must know of this pod once it is evicted. */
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
 * Forgets the last evicted pod once it is back with an agent, or without one as it should be, or its namespace is no
 * longer enabled. Also if the pod itself is still there: the server refused, or the leader ended before it asked.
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

/** Why the last eviction forbids another one: its pod did not come back, or came back without an agent. */
function failureOf(evicted: Eviction, bare: readonly ClusterPod[]): string {
  const [replacement] = replacementsOf(evicted, bare);
  return replacement
    ? `${nameOf(replacement)} was evicted and has no agent again: is the webhook called? If so, restart the pod`
    : `nothing has replaced the evicted pod ${nameOf({ metadata: evicted })}; if that is meant, remove the annotation ${evictedAnnotation} from the provisioner's Lease`;
}

/** Why the candidate must stay while one of these pods, which may be of its network or itself, is as it is. */
function findObjection(candidate: ClusterPod, pods: readonly ClusterPod[]): string | undefined {
  for (const pod of pods) {
    if (!mayShareNetwork(candidate, pod) || (hasCompleted(pod) && !isTerminating(pod))) continue;
    if (!hasReadinessProbe(pod))
      return `${nameOf(pod)} has no readiness probe, so its Core may not be synced: add one, or run kubectl stellar-peers rollout --restart`;
    const isUp = isReady(pod) && !isTerminating(pod);
    if (!isUp && pod.metadata.uid !== candidate.metadata.uid) return `${nameOf(pod)} is not ready`;
  }
  return undefined;
}

/**
 * Chooses the next pod without an agent to evict: only while all other validators that may be of its network are
 * ready, as readiness probes tell, and only after the last evicted pod came back with an agent (forgetReplaced). Pods
 * that the server refused to evict (`refused`: their uids, the latest last) are tried after all others.
 */
export function planRemediation(
  { missing }: PodSurvey,
  { injected, bare }: PodObservation,
  evicted: Eviction | undefined,
  refused: readonly string[],
): RemediationPlan {
  const turnOf = ({ metadata }: ClusterPod): number => refused.indexOf(metadata.uid ?? "");
  const candidates = missing
    .filter(isReplaceable)
    .toSorted((one, other) => turnOf(one) - turnOf(other) || (nameOf(one) < nameOf(other) ? -1 : 1));
  if (candidates.length === 0) return { action: "nothing" };
  if (evicted) return { action: "wait", reason: failureOf(evicted, bare) };
  const voters = [...injected, ...bare].filter(mayVote);
  let reason = "";
  for (const pod of candidates) {
    const objection = findObjection(pod, voters);
    if (objection === undefined) return { action: "evict", pod };
    reason = objection;
  }
  return { action: "wait", reason };
}
