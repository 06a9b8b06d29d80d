import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { ClusterClient } from "../cluster/ClusterClient.ts";
import type { ClusterApi } from "../cluster/openCluster.ts";

/** The API calls of a rollout. */
export type RolloutApi = KubeApi & ClusterApi & Pick<ClusterClient, "forwardPod">;

/** The dependencies of a rollout's steps. */
export interface RolloutContext {
  readonly api: RolloutApi;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Reports progress on a pod. */
  readonly say: (pod: string, text: string) => void;
  /** The longest wait for one pod, in milliseconds. */
  readonly timeout: number;
}
