import type { CoreV1Event } from "@kubernetes/client-node";
import type { CallOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject, Wire } from "../../lib/kube/KubeObject.ts";
import type { ClusterApi } from "./openCluster.ts";

type EventTime = "eventTime" | "lastTimestamp";

/** An Event of core/v1. The server sends null for a time that is not set, which client-node's type does not allow. */
export type ClusterEvent = KubeObject &
  Omit<Wire<CoreV1Event>, EventTime> & { readonly [Field in EventTime]?: string | null };

/** When the Event last occurred. Events from events.k8s.io/v1 have no `lastTimestamp`. */
export function eventTime({
  eventTime,
  lastTimestamp,
  metadata,
}: Pick<ClusterEvent, EventTime | "metadata">): string {
  return lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? "";
}

/** The Events about a pod. Rejects with an ApiError. */
export async function readPodEvents(
  api: Pick<ClusterApi, "list">,
  { name, namespace }: { readonly namespace: string; readonly name: string },
  options: CallOptions,
): Promise<readonly ClusterEvent[]> {
  const fieldSelector = `involvedObject.kind=Pod,involvedObject.name=${name}`;
  const collection = { apiVersion: "v1", kind: "Event", namespace, fieldSelector };
  return (await api.list<ClusterEvent>(collection, options)).items;
}
