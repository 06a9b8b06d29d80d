import type { ClusterPod } from "../../lib/kube/KubeObject.ts";
import { names } from "../../lib/contract/names.ts";
import type { Finding } from "../Finding.ts";

/** The kubelet's reasons for waiting on an image (Kubernetes 1.37, pkg/kubelet/images/types.go). */
export const pullFailures =
  /^(ErrImagePull|ImagePullBackOff|ErrImageNeverPull|InvalidImageName|ImageInspectError)$/;

/** The kubelet's reasons for a container that is still starting. */
const starting = new Set(["ContainerCreating", "PodInitializing"]);

type ContainerStatus = NonNullable<NonNullable<ClusterPod["status"]>["containerStatuses"]>[number];

function containerStatuses({ status }: ClusterPod): readonly ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

function joined(...parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join(": ");
}

/** `imageStep` says how to correct the image of a container. */
function findPullFailure(pod: ClusterPod, imageStep: (container: string) => string) {
  const failed = containerStatuses(pod).find(({ state }) => pullFailures.test(state?.waiting?.reason ?? ""));
  if (!failed) return undefined;
  const { reason, message } = failed.state?.waiting ?? {};
  const detail = joined(`container ${failed.name} can't pull ${failed.image}`, reason, message);
  const code = failed.name === names.container ? "agent-not-running" : "image-not-pulled";
  return { code, detail, action: imageStep(failed.name) } as const;
}

function findUnschedulable({ metadata: { namespace, name }, status }: ClusterPod) {
  const refusal = status?.conditions?.find(
    ({ type, status: state }) => type === "PodScheduled" && state === "False",
  );
  if (!refusal) return undefined;
  const action = `add a node that fits, or change the pod's requests, affinity, tolerations or volumes: kubectl -n ${namespace} describe pod ${name}`;
  return { code: "pod-unschedulable", detail: joined(refusal.reason, refusal.message), action } as const;
}

/** Why Kubernetes does not start a pod: no node takes it, or an image can't be pulled. */
export function findPodObstacle(
  pod: ClusterPod,
  imageStep: (container: string) => string,
): (Finding & { readonly pod: string }) | undefined {
  const found = findUnschedulable(pod) ?? findPullFailure(pod, imageStep);
  const key = `${pod.metadata.namespace}/${pod.metadata.name}`;
  return found && { ...found, severity: "problem", detail: `${key}: ${found.detail}`, pod: key };
}

/** Like `findPodObstacle`, but for a validator's pod. Also finds an agent that has crashed or can't be created. */
export function findValidatorObstacle(pod: ClusterPod): (Finding & { readonly pod: string }) | undefined {
  const { namespace = "default", name = "" } = pod.metadata;
  const describe = `kubectl -n ${namespace} describe pod ${name}`;
  const obstacle = findPodObstacle(pod, (container) =>
    container === names.container
      ? `correct the chart's global.imageRegistry or agent.image, or give the pod imagePullSecrets for that registry; then: kubectl -n ${namespace} delete pod ${name}`
      : `correct the image or the imagePullSecrets in the pod's template: ${describe}`,
  );
  if (obstacle) return obstacle;
  const { waiting, terminated } =
    containerStatuses(pod).find((one) => one.name === names.container)?.state ?? {};
  if (!waiting && !terminated) return undefined;
  const state = waiting
    ? joined("is waiting", waiting.reason, waiting.message)
    : `has terminated: ${terminated?.reason ?? ""} (exit code ${terminated?.exitCode ?? "unknown"})`;
  const key = `${namespace}/${name}`;
  return {
    severity: "problem",
    code: "agent-not-running",
    detail: `${key}: container ${names.container} ${state}`,
    pod: key,
    action: starting.has(waiting?.reason ?? "")
      ? `if this persists: ${describe}`
      : `kubectl -n ${namespace} logs ${name} -c ${names.container}`,
  };
}
