import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import { names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { type KeptKind, keptMetadata } from "../../lib/kube/keepFields.ts";
import type { Collection } from "../../lib/kube/KubeApi.ts";
import type { ClusterPod, KubeObject, Service, Wire } from "../../lib/kube/KubeObject.ts";
import { hasCoreProbe } from "../../lib/inject/readiness.ts";
import type { Observed } from "../cluster/observe.ts";
import type { ClusterApi } from "../cluster/openCluster.ts";
import type { Workload } from "../rollout/observeOwner.ts";

export type Budget = KubeObject & Wire<V1PodDisruptionBudget>;

/** What decides, besides pods and quorum sets, how validators fare in a drain. */
export interface DrainObservation {
  readonly budgets: Observed<readonly Budget[]>;
  readonly services: Observed<readonly Service[]>;
  /** The nodes that have a zone. */
  readonly nodes: Observed<readonly KubeObject[]>;
  /** `absent` if no agent has a readiness probe. */
  readonly statefulSets: Observed<readonly Workload[]>;
}

type Lister = Pick<ClusterApi, "list">;

export const zoneLabel = "topology.kubernetes.io/zone";

const owners = { ...keptMetadata, ownerReferences: { kind: true } } as const;

const kept = {
  budget: { metadata: owners, spec: true, status: { expectedPods: true } },
  service: { metadata: owners, spec: { selector: true, ports: true, publishNotReadyAddresses: true } },
  node: { metadata: { name: true, labels: { [zoneLabel]: true } } },
  statefulSet: {
    metadata: keptMetadata,
    spec: { replicas: true, ordinals: true, podManagementPolicy: true },
  },
} as const;

/** These objects only lead to notes, so no failure to read them may fail a command. */
async function list<T extends KubeObject>(
  api: Lister,
  collection: Collection,
  fields: KeptKind["fields"],
  signal: AbortSignal,
): Promise<Observed<readonly T[]>> {
  const keep = { characters: 32 * 1024, fields };
  const options = {
    signal,
    keep,
    metadataOnly: !("spec" in fields),
    retryBudget: 0,
    onDropped: () => undefined,
  };
  try {
    return { state: "seen", value: (await api.list<T>(collection, options)).items };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof ApiError)) throw error;
    const kinds = `${collection.kind}s`;
    const detail = error.status === 403 ? `you may not list ${kinds}` : `${kinds} can't be listed`;
    return { state: "unknown", detail };
  }
}

/** The namespace of these pods, or all namespaces if they are in several. */
function scopeOf(pods: readonly ClusterPod[]): { readonly namespace?: string } {
  const [namespace, ...others] = new Set(pods.map(({ metadata }) => metadata.namespace));
  return namespace === undefined || others.length > 0 ? {} : { namespace };
}

/** True if the pod is Ready only while its Core is healthy. Misses a user's own probe that a mesh has rewritten. */
export function followsCore(pod: ClusterPod): boolean {
  const paths = pod.spec?.containers.map(({ readinessProbe }) => readinessProbe?.httpGet?.path) ?? [];
  return hasCoreProbe(pod) || paths.includes(names.coreHealthPath);
}

export function observeServices(
  api: Lister,
  namespace: string,
  signal: AbortSignal,
): Promise<DrainObservation["services"]> {
  return list(api, { apiVersion: "v1", kind: "Service", namespace }, kept.service, signal);
}

/** Sends at most four requests, all at once. */
export async function observeDrain(
  api: Lister,
  pods: readonly ClusterPod[],
  signal: AbortSignal,
): Promise<DrainObservation> {
  const read = async <T extends KubeObject>(
    about: readonly ClusterPod[],
    collection: Collection,
    fields: KeptKind["fields"],
  ): Promise<Observed<readonly T[]>> =>
    about.length === 0 ? { state: "absent" } : list<T>(api, collection, fields, signal);
  const probed = pods.filter(followsCore);
  const [budgets, services, nodes, statefulSets] = await Promise.all([
    read<Budget>(
      pods,
      { apiVersion: "policy/v1", kind: "PodDisruptionBudget", ...scopeOf(pods) },
      kept.budget,
    ),
    read<Service>(pods, { apiVersion: "v1", kind: "Service", ...scopeOf(pods) }, kept.service),
    read(pods, { apiVersion: "v1", kind: "Node", labelSelector: zoneLabel }, kept.node),
    read<Workload>(
      probed,
      { apiVersion: "apps/v1", kind: "StatefulSet", ...scopeOf(probed) },
      kept.statefulSet,
    ),
  ]);
  return { budgets, services, nodes, statefulSets };
}
