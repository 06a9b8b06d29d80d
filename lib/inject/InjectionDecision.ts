import type { InjectionSettings } from "./injectionSettings.ts";
import type { NamespaceLimits } from "./resources/findObstacles.ts";

/** Every reason for which a pod gets no agent. Logs, metrics and `explain` use them. */
export const skipReasons = {
  "not-a-pod-creation": "the request does not create a pod",
  "malformed-pod": "the API server would refuse this pod",
  "mirror-pod": "it mirrors a static pod, which the API can't change",
  "system-namespace": "Kubernetes's own namespaces get no agents",
  "namespace-not-enabled": "no label on its namespace enables injection",
  "pod-disabled": "its label disables injection",
  "already-injected": "it already has an agent",
  "invalid-label": "its injection label is neither enabled nor disabled",
  "not-a-validator": "it is not a validator, and no label on it enables injection",
  "windows-pod": "the agent runs on Linux only",
  "container-name-taken": "another container has the agent's name",
  "volume-name-taken": "another volume has the name of one of the agent's",
  "invalid-annotation": "an annotation for the agent is invalid or unknown",
  "health-port-taken": "another container uses the agent's port",
  "annotations-full": "its annotations are too large to add the agent's",
  "limit-range": "a LimitRange would refuse the pod with an agent",
  "resource-quota": "a ResourceQuota would refuse the pod with an agent",
  "pod-resources": "the pod's own resources leave nothing for an agent",
  "native-sidecar-unsupported": "it needs a native sidecar, which nodes of this Kubernetes version may lack",
  "internal-error": "the webhook failed",
} as const;

export type SkipReason = keyof typeof skipReasons;

/** An operation of RFC 6902. Injection only adds, so it can't change what the pod has. */
export interface JsonPatchOperation {
  readonly op: "add";
  /** A JSON pointer (RFC 6901). */
  readonly path: string;
  readonly value: unknown;
}

/** What injection depends on besides the pod. */
export interface InjectionContext {
  readonly settings: InjectionSettings;
  /** The API server's minor version: 37 for 1.37. */
  readonly server: { readonly minor: number };
  /** For a workload's template: names of its volume claim templates. */
  readonly claims?: readonly string[];
  /** The namespace's LimitRanges and quotas; absent if unknown. */
  readonly limits?: NamespaceLimits;
  readonly namespace: {
    readonly name: string;
    /** Absent if unknown: the webhook configuration's namespaceSelector has already matched them. */
    readonly labels?: Readonly<Record<string, string>>;
  };
}

/** What to do with a pod, and why. The client that creates the pod gets the warnings. */
export type InjectionDecision =
  | {
      readonly action: "inject";
      /** An ordinary container or a native sidecar. */
      readonly mode: "container" | "native";
      readonly patch: readonly JsonPatchOperation[];
      readonly warnings: readonly string[];
    }
  | {
      /** `skip` admits the pod unchanged, `reject` denies it. */
      readonly action: "skip" | "reject";
      readonly reason: SkipReason;
      readonly detail: string;
      readonly warnings: readonly string[];
    };
