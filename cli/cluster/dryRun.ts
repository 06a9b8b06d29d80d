import { labels, names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { CallOptions } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { ClusterApi } from "./openCluster.ts";

/**
 * The error from a dry run; undefined if the object passes or only exceeds a quota. Quotas come last in admission
 * (kubeapiserver/options/plugins.go, AllOrderedPlugins), so every other plugin has accepted it.
 */
export async function findRefusal(
  api: Pick<ClusterApi, "tryCreate">,
  object: KubeObject,
  options: CallOptions,
): Promise<ApiError | undefined> {
  try {
    await api.tryCreate(object, options);
    return undefined;
  } catch (error) {
    if (!(error instanceof ApiError) || error.transient) throw error;
    return error.message.includes("exceeded quota") ? undefined : error;
  }
}

/** Labels the pod so that an installed webhook does not inject it. */
export function withoutAgent(pod: KubeObject): KubeObject {
  const own = { ...pod.metadata.labels, [labels.injection]: "disabled" };
  return { ...pod, metadata: { ...pod.metadata, labels: own } };
}

export const agentRefusedAction = `exempt the container ${names.container} in the policy, or label the pod's template ${labels.injection}: disabled`;
