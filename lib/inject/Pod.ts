import { labels } from "../contract/names.ts";

type Nullable<T> = T | null | undefined;

type Quantities = Nullable<Readonly<Record<string, string | number>>>;

export interface PodResources {
  readonly requests?: Quantities;
  readonly limits?: Quantities;
}

export interface RunAs {
  readonly runAsUser?: Nullable<number>;
  readonly runAsGroup?: Nullable<number>;
}

export interface PodContainer {
  readonly name: string;
  readonly image?: Nullable<string>;
  readonly ports?: Nullable<
    readonly {
      readonly name?: unknown;
      readonly containerPort?: unknown;
      readonly hostPort?: unknown;
      readonly protocol?: unknown;
    }[]
  >;
  readonly env?: Nullable<readonly { readonly name?: string; readonly value?: string | null }[]>;
  readonly resources?: Nullable<PodResources>;
  readonly securityContext?: Nullable<RunAs>;
  /** `Always` makes an init container a sidecar. */
  readonly restartPolicy?: Nullable<string>;
}

export interface PodMetadata {
  readonly name?: string;
  readonly generateName?: string;
  readonly namespace?: string;
  /** Set once the pod is stored. */
  readonly uid?: string;
  readonly labels?: Nullable<Readonly<Record<string, string>>>;
  readonly annotations?: Nullable<Readonly<Record<string, string>>>;
}

/**
 * The fields of a pod, or of a workload's pod template, that injection reads. Not client-node's V1Pod: a review or a
 * manifest holds a pod before the API server's defaults, in which any field may be null.
 */
export interface Pod {
  readonly metadata?: Nullable<PodMetadata>;
  readonly spec: {
    readonly containers: readonly PodContainer[];
    readonly initContainers?: Nullable<readonly PodContainer[]>;
    readonly volumes?: Nullable<readonly { readonly name: string }[]>;
    readonly restartPolicy?: Nullable<string>;
    readonly hostNetwork?: Nullable<boolean>;
    readonly hostPID?: Nullable<boolean>;
    readonly shareProcessNamespace?: Nullable<boolean>;
    readonly securityContext?: Nullable<RunAs>;
    /** Pod-level resources (Kubernetes 1.34). */
    readonly resources?: Nullable<PodResources>;
    readonly os?: Nullable<{ readonly name?: unknown }>;
    readonly nodeSelector?: Nullable<Readonly<Record<string, string>>>;
    readonly activeDeadlineSeconds?: Nullable<number>;
    readonly priorityClassName?: Nullable<string>;
    readonly overhead?: Quantities;
  };
}

/** True if the operator's label says so, in any letter case. */
export function isValidator({ metadata }: Pick<Pod, "metadata">): boolean {
  return metadata?.labels?.[labels.nodeType]?.toLowerCase() === "validator";
}

/** A pod's injection label, in lower case. */
export function injectionLabel({ metadata }: Pick<Pod, "metadata">): string | undefined {
  return metadata?.labels?.[labels.injection]?.toLowerCase();
}

/** Whether the pod's labels ask for an agent. A misspelled injection label asks, too. */
export function wantsAgent(pod: Pick<Pod, "metadata">): boolean {
  const requested = injectionLabel(pod);
  return requested === undefined ? isValidator(pod) : requested !== "disabled";
}

/** The fields of a stored pod that show whether it still runs. */
interface StoredPod {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly status?: { readonly phase?: string };
}

/** True once all containers have ended for good (Kubernetes, "Pod Lifecycle"). */
export function hasCompleted({ status }: StoredPod): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** True for a completed or terminating pod. */
export function hasEnded(pod: StoredPod): boolean {
  return pod.metadata.deletionTimestamp !== undefined || hasCompleted(pod);
}
