import { labels, names } from "../contract/names.ts";
import type { InjectionContext, SkipReason } from "./InjectionDecision.ts";
import { injectionLabel, type Pod, wantsAgent } from "./Pod.ts";

export interface Ineligibility {
  readonly reason: SkipReason;
  readonly detail: string;
  /** The pod should have had an agent: warn its creator. */
  readonly warn?: true;
}

const systemNamespaces: ReadonlySet<string> = new Set(["kube-system", "kube-public", "kube-node-lease"]);

const mirrorAnnotation = "kubernetes.io/config.mirror";

function fromNamespace(context: InjectionContext): Ineligibility | undefined {
  const { name, labels: own } = context.namespace;
  if (systemNamespaces.has(name))
    return { reason: "system-namespace", detail: `${name} belongs to Kubernetes` };
  if (own === undefined || own[labels.injection] === "enabled") return undefined;
  const value = own[labels.injection];
  const found = value === undefined ? "is missing" : `is ${JSON.stringify(value)}`;
  return {
    reason: "namespace-not-enabled",
    detail: `label ${labels.injection} on namespace ${name} ${found}`,
  };
}

function isAgentPresent(pod: Pod): boolean {
  return [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].some(
    ({ name }) => name === names.container,
  );
}

function fromLabels(pod: Pod): Ineligibility | undefined {
  const own = pod.metadata?.labels ?? {};
  const requested = injectionLabel(pod);
  if (requested === "disabled")
    return { reason: "pod-disabled", detail: `label ${labels.injection} is "disabled" on the pod` };
  if (own[labels.injected] === "true" && isAgentPresent(pod))
    return { reason: "already-injected", detail: `the pod has the container ${names.container}` };
  if (requested !== undefined && requested !== "enabled")
    return {
      reason: "invalid-label",
      detail: `${labels.injection} is ${JSON.stringify(own[labels.injection])}, and must be enabled or disabled`,
      warn: true,
    };
  if (wantsAgent(pod)) return undefined;
  const type = own[labels.nodeType];
  const found = type === undefined ? "is missing" : `is ${JSON.stringify(type)}`;
  return { reason: "not-a-validator", detail: `label ${labels.nodeType} ${found}, not "Validator"` };
}

const systemLabels = ["kubernetes.io/os", "beta.kubernetes.io/os"] as const;

/** The field that sends the pod to Windows nodes. */
function windowsField({ spec }: Pod): string | undefined {
  if (spec.os?.name === "windows") return "spec.os.name";
  const label = systemLabels.find((name) => spec.nodeSelector?.[name] === "windows");
  return label && `spec.nodeSelector ${label}`;
}

function fromSpec(pod: Pod, claims: readonly string[]): Ineligibility | undefined {
  const windows = windowsField(pod);
  if (windows !== undefined) return { reason: "windows-pod", detail: `${windows} is windows`, warn: true };
  if (isAgentPresent(pod))
    return { reason: "container-name-taken", detail: `a container is named ${names.container}`, warn: true };
  const isOurs = (name: string): boolean => name === names.peersVolume || name === names.tokenVolume;
  const taken = pod.spec.volumes?.find(({ name }) => isOurs(name));
  if (taken) return { reason: "volume-name-taken", detail: `a volume is named ${taken.name}`, warn: true };
  // A StatefulSet's controller replaces a volume by the claim of the same name.
  const claim = claims.find(isOurs);
  if (claim !== undefined)
    return { reason: "volume-name-taken", detail: `a volume claim template is named ${claim}`, warn: true };
  return undefined;
}

/** Why a pod must not have an agent; undefined if it should have one. Reads its namespace, labels and spec. */
export function decideEligibility(pod: Pod, context: InjectionContext): Ineligibility | undefined {
  if (Object.hasOwn(pod.metadata?.annotations ?? {}, mirrorAnnotation))
    return { reason: "mirror-pod", detail: `the pod has the annotation ${mirrorAnnotation}` };
  return fromNamespace(context) ?? fromLabels(pod) ?? fromSpec(pod, context.claims ?? []);
}
