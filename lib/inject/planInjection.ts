import { annotations as names } from "../contract/names.ts";
import { type AgentOptions, readAgentOptions } from "./agentOptions.ts";
import { buildPatch } from "./buildPatch.ts";
import { describeCaution, findCautions, healthPortAdvice } from "./cautions.ts";
import { decideEligibility } from "./decideEligibility.ts";
import { decideSidecar } from "./decideSidecar.ts";
import type { InjectionContext, InjectionDecision, SkipReason } from "./InjectionDecision.ts";
import type { Pod } from "./Pod.ts";
import { describeMalformedPod, readPod } from "./readPod.ts";
import { planResources } from "./resources/planResources.ts";
import { hasPodResources } from "./resources/PodDemand.ts";

const consequence = "the pod starts without a peer agent";

function skip(reason: SkipReason, detail: string, warn = false): InjectionDecision {
  return { action: "skip", reason, detail, warnings: warn ? [`${detail}: ${consequence}`] : [] };
}

function refuse(reason: SkipReason, problems: readonly string[], reject: boolean): InjectionDecision {
  return {
    action: reject ? "reject" : "skip",
    reason,
    detail: problems.join("; "),
    warnings: reject ? [] : problems.map((problem) => `${problem}: ${consequence}`),
  };
}

/** The name of a container that declares this port. */
function findPortOwner(pod: Pod, port: number): string | undefined {
  // Ordinary init containers complete before the agent starts.
  const sidecars = pod.spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  const containers = [...pod.spec.containers, ...sidecars];
  return containers.find((container) =>
    container.ports?.some(
      ({ containerPort, protocol }) => containerPort === port && (protocol ?? "TCP") === "TCP",
    ),
  )?.name;
}

/** Bytes of an object's annotations, keys and values (apimachinery v0.37, api/validation/objectmeta.go). */
const largestAnnotations = 256 * 1024;

/** In a pod that the provisioner has trimmed: the size of the removed annotations. No stored pod can have this name. */
export const omittedAnnotationBytes = "omitted bytes";

function fitsAnnotation(pod: Pod, version: string): boolean {
  const given = pod.metadata?.annotations ?? {};
  let bytes = Buffer.byteLength(names.injectedVersion) + Buffer.byteLength(version);
  for (const [name, value] of Object.entries(given))
    if (name === omittedAnnotationBytes) bytes += Number(value);
    else if (name !== names.injectedVersion) bytes += Buffer.byteLength(name) + Buffer.byteLength(value);
  return bytes <= largestAnnotations;
}

function resourceWarnings(pod: Pod, minor: number, given: AgentOptions["resources"]): string[] {
  const why = hasPodResources(pod, minor)
    ? "the pod has pod-level resources"
    : "the pod's QoS class stays BestEffort";
  return Object.keys(given).length === 0
    ? []
    : [`annotations on the peer agent's resources have no effect: ${why}`];
}

function planEligible(pod: Pod, context: InjectionContext): InjectionDecision {
  const { settings } = context;
  const read = readAgentOptions(pod, settings);
  const { options, problems } = read;
  if (problems.length > 0) return refuse("invalid-annotation", problems, settings.rejectInvalid);
  const owner = findPortOwner(pod, options.healthPort);
  if (owner !== undefined)
    return skip(
      "health-port-taken",
      `container ${owner} declares port ${options.healthPort}, the peer agent's; ${healthPortAdvice}`,
      true,
    );
  if (!fitsAnnotation(pod, settings.version))
    return skip("annotations-full", `the pod's annotations have nearly ${largestAnnotations} bytes`, true);
  const sidecar = decideSidecar(settings.sidecarMode, pod.spec.restartPolicy, context.server.minor);
  if (sidecar.mode === "none") return skip("native-sidecar-unsupported", sidecar.detail, true);
  const planned = planResources(pod, sidecar.mode, options.resources, context);
  if (!planned.fits) return skip(planned.reason, planned.detail, true);
  const amounts = { ...planned.resources?.requests, ...planned.resources?.limits };
  const hasAmounts = "cpu" in amounts || "memory" in amounts;
  return {
    action: "inject",
    mode: sidecar.mode,
    patch: buildPatch(pod, sidecar.mode, options, settings, planned.resources),
    warnings: [
      ...(sidecar.warning === undefined ? [] : [sidecar.warning]),
      ...(hasAmounts ? [] : resourceWarnings(pod, context.server.minor, options.resources)),
      ...findCautions(pod, settings, read).map(describeCaution),
    ],
  };
}

/**
 * Decides whether and how a pod, or a workload's pod template, gets an agent. Pure; never throws, whatever `object` is.
 * Idempotent: a patched pod is `already-injected`, even if others have changed it since.
 */
export function planInjection(object: unknown, context: InjectionContext): InjectionDecision {
  const pod = readPod(object);
  if (!pod) return skip("malformed-pod", describeMalformedPod(object));
  const ineligible = decideEligibility(pod, context);
  if (ineligible?.reason === "invalid-label")
    return refuse("invalid-label", [ineligible.detail], context.settings.rejectInvalid);
  if (ineligible?.reason === "already-injected") {
    // A mesh that adds its proxy after this webhook makes the API server call it again.
    const late = findCautions(pod, context.settings).filter(({ code }) => code === "mesh-not-excluded");
    return { action: "skip", ...ineligible, warnings: late.map(describeCaution) };
  }
  if (ineligible) return skip(ineligible.reason, ineligible.detail, ineligible.warn);
  return planEligible(pod, context);
}
