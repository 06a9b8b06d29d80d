import { annotations } from "../contract/names.ts";
import { type AgentOptions, readAgentOptions } from "../inject/agentOptions.ts";
import type { InjectionContext, InjectionDecision } from "../inject/InjectionDecision.ts";
import { planInjection } from "../inject/planInjection.ts";
import type { Pod } from "../inject/Pod.ts";
import { readPod } from "../inject/readPod.ts";
import { readAmount, readAmounts } from "../inject/resources/Amounts.ts";
import type { NamespaceLimits, Obstacle } from "../inject/resources/findObstacles.ts";
import { podDemand, type PodDemand, type ResourceDemand, sumOf } from "../inject/resources/PodDemand.ts";
import { planResources } from "../inject/resources/planResources.ts";
import { foldLimits, kindOf, unfit } from "./foldLimits.ts";

/** Why the policy leaves out a pod. */
type Omission = Pick<Obstacle, "reason" | "detail">;

const none: NamespaceLimits = { ranges: [], quotas: [] };

const resourceAnnotations = {
  cpuRequest: annotations.agentCpuRequest,
  memoryRequest: annotations.agentMemoryRequest,
  memoryLimit: annotations.agentMemoryLimit,
};

/** The policy leaves out the agent's ephemeral storage, not the agent, if that does not fit. */
const needed: ReadonlySet<string> = new Set(["cpu", "memory"]);

/**
 * The pod-level limit that the API server derives from the containers' limits (see PodDemand). A stored pod has it
 * already, so there a limit of that size counts as derived.
 */
function derivedLimit(pod: Pod, { containers, own }: PodDemand): string | undefined {
  const isStored = pod.metadata?.uid !== undefined;
  return ["cpu", "memory"].find((name) => {
    if (!own || !containers.every(({ limits }) => Object.hasOwn(limits, name))) return false;
    const given = pod.spec.resources?.limits?.[name] ?? undefined;
    const derived = Math.max(own.requests[name] ?? 0, sumOf(containers, "limits")[name] ?? 0);
    return given === undefined || (isStored && readAmount(name, given) === derived);
  });
}

/** Reads `cpu=10m,memory=64Mi`, as foldLimits writes it. */
function readEntries(text = ""): Readonly<Record<string, string>> {
  const entries = text === "" ? [] : text.split(",").map((entry) => entry.split("="));
  return Object.fromEntries(entries) as Readonly<Record<string, string>>;
}

/** The agent's resources under the policy: those from foldLimits for such pods, otherwise the webhook's. */
function agentDemand(pod: Pod, folded: string | undefined, context: InjectionContext): ResourceDemand {
  if (folded !== undefined) {
    const [requests, limits] = folded.split(";").map(readEntries);
    return { requests: readAmounts(requests), limits: readAmounts(limits) };
  }
  const { options } = readAgentOptions(pod, context.settings);
  const planned = planResources(pod, "container", options.resources, { ...context, limits: none });
  const given = planned.fits ? planned.resources : undefined;
  return { requests: readAmounts(given?.requests, needed), limits: readAmounts(given?.limits, needed) };
}

/** The first bound, such as `limits.cpu`, that leaves too little for the agent, by the rule of staysWithin. */
function findExcess(
  { containers, overhead }: PodDemand,
  agent: ResourceDemand,
  allowed: string | undefined,
): string | undefined {
  if (Object.keys({ ...agent.requests, ...agent.limits }).length === 0) return undefined;
  return Object.entries(readEntries(allowed)).find(([entry, quantity]) => {
    const [, name = ""] = entry.split(".");
    const side = entry.startsWith("limits.") ? "limits" : "requests";
    const sums = { container: 0, sidecar: overhead[name] ?? 0 };
    let largest = 0;
    for (const one of containers) {
      const amount = one[side][name] ?? 0;
      if (one.role === "init") largest = Math.max(largest, amount);
      else sums[one.role] += amount;
    }
    const [own, available] = [agent[side][name] ?? 0, readAmount(name, quantity)];
    const podWith = (more: number): number => sums.sidecar + Math.max(sums.container + more, largest);
    return podWith(own) > available && (podWith(0) <= available || own > available);
  })?.[0];
}

function rangeOmission(
  given: AgentOptions["resources"],
  demand: PodDemand,
  folded: string,
): Omission | undefined {
  const reason = "limit-range";
  const untried = "which the injection policy can't check against the namespace's LimitRange";
  if (folded === unfit) return { reason, detail: "a LimitRange leaves nothing for an agent in such pods" };
  if (demand.own) return { reason, detail: `the pod has pod-level resources, ${untried}` };
  const annotation = Object.entries(resourceAnnotations).find(([name]) => Object.hasOwn(given, name))?.[1];
  return annotation === undefined ? undefined : { reason, detail: `the pod has ${annotation}, ${untried}` };
}

/** By the same rules as the last obstacles in decisionVariables.ts. */
function findOmission(pod: Pod, context: InjectionContext): Omission | undefined {
  const { limits = none, server, settings } = context;
  const demand = podDemand(pod, limits.ranges, server.minor);
  const folded = foldLimits("", limits, settings, server.minor);
  const own = folded[`.${kindOf(pod, limits.ranges, server.minor)}`];
  const omission =
    own === undefined
      ? undefined
      : rangeOmission(readAgentOptions(pod, settings).options.resources, demand, own);
  if (omission) return omission;
  const derived = derivedLimit(pod, demand);
  if (derived !== undefined)
    return {
      reason: "pod-resources",
      detail: `the pod has pod-level resources without a ${derived} limit, but all its containers have one`,
    };
  // An agent in a pod with pod-level resources shares those.
  if (demand.own) return undefined;
  const agent = agentDemand(pod, own, context);
  const tooLarge = findExcess({ ...demand, overhead: {} }, agent, folded[".largest"]);
  if (tooLarge !== undefined)
    return { reason: "limit-range", detail: `a LimitRange allows pods fewer ${tooLarge} than with an agent` };
  const excess = findExcess(demand, agent, folded[".room"]);
  return excess === undefined
    ? undefined
    : { reason: "resource-quota", detail: `a ResourceQuota has too few ${excess} left for the pod's agent` };
}

/**
 * Decides what the API server does by the injection policy. It does what the webhook does, but can't try out resources,
 * and therefore leaves out some pods for which the webhook would find an agent that fits. Pure.
 */
export function planPolicyInjection(object: unknown, context: InjectionContext): InjectionDecision {
  const decision = planInjection(object, { ...context, limits: none });
  const pod = readPod(object);
  const isEligible = decision.action === "inject" || decision.reason === "pod-resources";
  const omission = isEligible && pod ? findOmission(pod, context) : undefined;
  if (!omission) return decision;
  return {
    action: "skip",
    ...omission,
    warnings: [`${omission.detail}: the pod starts without a peer agent`],
  };
}
