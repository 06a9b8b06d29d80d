import type { V1PodTemplateSpec, V1StatefulSet } from "@kubernetes/client-node";
import type { ClusterPod, KubeObject, Wire } from "../../lib/kube/KubeObject.ts";
import { observe } from "../cluster/observe.ts";
import type { RolloutContext } from "./RolloutApi.ts";

/** What is known about the controller that would replace a pod. */
export interface Owner {
  /** Why nothing would replace the pod, or why that is not certain. */
  readonly obstacle?: string;
  /** The template of the next pod. */
  readonly template?: Wire<V1PodTemplateSpec>;
  /** It creates a pod only while those with lower ordinals are ready. */
  readonly isOrdered?: boolean;
}

/** A StatefulSet, or a ReplicaSet, which has a subset of its fields. */
type Workload = KubeObject & Wire<V1StatefulSet>;

function readWorkload(pod: ClusterPod, { kind, metadata, spec }: Workload): Owner {
  const subject = `${kind} ${metadata.name}`;
  if (metadata.deletionTimestamp !== undefined) return { obstacle: `${subject} is being deleted` };
  const isSet = kind === "StatefulSet";
  const index = isSet ? Number(/\d+$/.exec(pod.metadata.name ?? "")) - (spec?.ordinals?.start ?? 0) : 0;
  if (index < 0 || index >= (spec?.replicas ?? 1)) return { obstacle: `${subject} is scaled down` };
  return {
    ...(spec && { template: spec.template }),
    isOrdered: isSet && spec?.podManagementPolicy !== "Parallel",
  };
}

/** Reads a pod's controller. Assumes that any kind other than StatefulSet and ReplicaSet replaces its pods. */
export async function observeOwner(
  pod: ClusterPod,
  { api, signal }: Pick<RolloutContext, "api" | "signal">,
): Promise<Owner> {
  const { namespace = "", ownerReferences = [] } = pod.metadata;
  const reference = ownerReferences.find(({ controller }) => controller === true);
  if (!reference) return { obstacle: "it has no controller" };
  const { apiVersion, kind, name, uid } = reference;
  if ((pod.spec?.restartPolicy ?? "Always") !== "Always") return { obstacle: "it is meant to run only once" };
  if (apiVersion !== "apps/v1" || (kind !== "StatefulSet" && kind !== "ReplicaSet")) return {};
  const found = await observe(api.get<Workload>({ apiVersion, kind, namespace, name }, { signal }));
  if (found.state === "unknown") return { obstacle: `${kind} ${name} can't be read: ${found.detail}` };
  if (found.state === "absent" || found.value.metadata.uid !== uid)
    return { obstacle: `${kind} ${name} is gone` };
  return readWorkload(pod, found.value);
}
