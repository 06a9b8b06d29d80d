import { labels, names } from "../../lib/contract/names.ts";
import { readList, readRecord, readText } from "../../lib/contract/readFields.ts";
import type { ClusterPod } from "../../lib/kube/KubeObject.ts";
import { type DroppedObject, keptMetadata } from "../../lib/kube/ObjectFilter.ts";
import { type CorePorts, corePortsOf } from "../../webhook/inject/corePorts.ts";
import { hasCompleted, isValidator, type Pod } from "../../webhook/inject/Pod.ts";
import { companions } from "../../webhook/provision/survey/podHealth.ts";
import { CommandError } from "../Command.ts";
import type { RolloutContext } from "./RolloutApi.ts";

const keep = {
  characters: 512 * 1024,
  fields: {
    metadata: { ...keptMetadata, labels: true, annotations: true, ownerReferences: true },
    spec: true,
    status: true,
  },
} as const;

export interface PodScope {
  /** Absent: all namespaces. */
  readonly namespace?: string | undefined;
  readonly selector?: string | undefined;
}

/** Lists the pods that are validators, request an agent or have one, by name. Selectors have no "or". */
export async function listValidators(
  { api, signal }: Pick<RolloutContext, "api" | "signal">,
  { namespace, selector }: PodScope,
): Promise<readonly ClusterPod[]> {
  const found = new Map<string, ClusterPod>();
  const dropped: DroppedObject[] = [];
  const options = { signal, keep, onDropped: (one: DroppedObject) => void dropped.push(one) };
  for (const own of [labels.nodeType, `${labels.injection}=enabled`, `${labels.injected}=true`]) {
    const labelSelector = selector ? `${own},${selector}` : own;
    const collection = { apiVersion: "v1", kind: "Pod", labelSelector, ...(namespace && { namespace }) };
    for (const pod of (await api.list<ClusterPod>(collection, options)).items)
      if (mayRunCore(pod)) found.set(`${pod.metadata.namespace}/${pod.metadata.name}`, pod);
  }
  const [large] = dropped;
  if (large) throw new CommandError(`${large.namespace}/${large.name} can't be judged: ${large.detail}`);
  return [...found].toSorted(([a], [b]) => a.localeCompare(b, "en", { numeric: true })).map(([, pod]) => pod);
}

/** True for a pod, or a template, that `listValidators` finds. */
export function hasValidatorLabels(pod: Pick<Pod, "metadata">): boolean {
  const own = pod.metadata?.labels ?? {};
  return isValidator(pod) || own[labels.injected] === "true" || own[labels.injection] === "enabled";
}

/** Leaves out the pods of Jobs, which end by themselves. */
function mayRunCore(pod: ClusterPod): boolean {
  const isOver = hasCompleted(pod) && pod.metadata.deletionTimestamp === undefined;
  return (
    hasValidatorLabels(pod) && !isOver && !pod.metadata.ownerReferences?.some(({ kind }) => kind === "Job")
  );
}

type Container = NonNullable<ClusterPod["spec"]>["containers"][number];

export type ContainerStatus = NonNullable<NonNullable<ClusterPod["status"]>["containerStatuses"]>[number];

export function agentOf({ spec }: Pick<ClusterPod, "spec">): Container | undefined {
  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  return containers.find(({ name }) => name === names.container);
}

export function statusOf({ status }: ClusterPod, container: string): ContainerStatus | undefined {
  const all = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  return all.find(({ name }) => name === container);
}

/** Core's admin port: the one that the pod's agent uses, or else the one that a new agent would use. */
export function adminPort(pod: ClusterPod, defaults: CorePorts): number {
  const variable = readList(agentOf(pod)?.env).find((one) => readRecord(one)?.["name"] === "CORE_URL");
  const port = URL.parse(readText(readRecord(variable)?.["value"]) ?? "")?.port;
  return port ? Number(port) : corePortsOf(pod, defaults).coreHttpPort;
}

/**
 * Why Core does not run, if Kubernetes says so. A refused connection proves nothing: the port may be wrong. Unless a
 * container declares the peer port, Core may be in any that is not the agent or a mesh's proxy.
 */
export function describeDown(pod: ClusterPod, defaults: CorePorts): string | undefined {
  const { corePeerPort } = corePortsOf(pod, defaults);
  const own = (pod.spec?.containers ?? []).filter(({ name }) => !companions.has(name));
  const declaring = own.filter(({ ports }) => ports?.some((port) => port.containerPort === corePeerPort));
  const states = (declaring.length > 0 ? declaring : own).map(({ name }) => statusOf(pod, name)?.state);
  if (pod.status?.phase === "Pending" && states.every((state) => !state)) return "Pending";
  if (states.some((state) => !state?.waiting && !state?.terminated)) return undefined;
  return states[0]?.waiting?.reason ?? states[0]?.terminated?.reason ?? "not running";
}
