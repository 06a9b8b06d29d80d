import type { Pod, PodResources } from "../Pod.ts";
import { addAmounts, type Amounts, readAmounts } from "./Amounts.ts";
import type { LimitRange } from "./LimitRange.ts";

/** The first minor version of Kubernetes with pod-level resources by default (KEP-2837). */
export const firstWithPodResources = 34;

function counts(resource: string): boolean {
  return resource === "cpu" || resource === "memory" || resource.startsWith("hugepages-");
}

/**
 * True if `spec.resources` sets a resource that Kubernetes supports at pod level (1.37, component-helpers
 * IsPodLevelResourcesSet).
 */
export function hasPodResources(pod: Pod, minor: number): boolean {
  const { requests, limits } = pod.spec.resources ?? {};
  return (
    minor >= firstWithPodResources &&
    [...Object.keys(requests ?? {}), ...Object.keys(limits ?? {})].some(counts)
  );
}

export interface ResourceDemand {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

export interface ContainerDemand extends ResourceDemand {
  readonly name: string;
  /** Init containers run one after the other, before the rest; sidecars are init containers that keep running. */
  readonly role: "init" | "sidecar" | "container";
}

/** A pod's resources as the API server stores them, with all defaults; only those that a rule may check. */
export interface PodDemand {
  /** In starting order. */
  readonly containers: readonly ContainerDemand[];
  /** Pod-level resources (hasPodResources). */
  readonly own?: ResourceDemand;
  readonly overhead: Amounts;
}

/** From this minor version on, Kubernetes also defaults pod-level limits, and does so after the webhooks. */
const fillsPodLimits = 37;

/**
 * The resources that the QoS class, quotas, LimitRanges and `spec.resources` may check. A pod's
 * containers may have 200,000 others.
 */
function ruledResources({ spec }: Pod, ranges: readonly LimitRange[]): ReadonlySet<string> {
  const ofRanges = ranges
    .flatMap(({ items }) => items)
    .flatMap(({ type: _type, ...rules }) => Object.values(rules));
  const all = [...ofRanges, spec.resources?.requests ?? {}, spec.resources?.limits ?? {}];
  return new Set(["cpu", "memory", "ephemeral-storage", ...all.flatMap((amounts) => Object.keys(amounts))]);
}

function containersOf(pod: Pod, ranges: readonly LimitRange[]): readonly ContainerDemand[] {
  const names = ruledResources(pod, ranges);
  const readResources = (resources: PodResources | null | undefined): ResourceDemand => {
    const limits = readAmounts(resources?.limits, names);
    return { limits, requests: { ...limits, ...readAmounts(resources?.requests, names) } };
  };
  const init = (pod.spec.initContainers ?? []).map(({ name, resources, restartPolicy }) => {
    const role = restartPolicy === "Always" ? "sidecar" : "init";
    return { name, role, ...readResources(resources) } as const;
  });
  const rest = pod.spec.containers.map(({ name, resources }) => {
    return { name, role: "container", ...readResources(resources) } as const;
  });
  return [...init, ...rest];
}

/** LimitRanger's defaults for each container (1.37, plugin/pkg/admission/limitranger). */
function defaultsOf(ranges: readonly LimitRange[]): ResourceDemand {
  const items = ranges.flatMap((range) => range.items).filter(({ type }) => type === "Container");
  // The first item with a default wins.
  const merge = (side: "default" | "defaultRequest"): Amounts =>
    Object.fromEntries(items.toReversed().flatMap((item) => Object.entries(item[side])));
  return { limits: merge("default"), requests: merge("defaultRequest") };
}

function fill(container: ContainerDemand, defaults: ResourceDemand): ContainerDemand {
  const limits = { ...defaults.limits, ...container.limits };
  const requests = { ...defaults.requests, ...container.requests };
  return { ...container, limits, requests };
}

/**
 * The highest sum of containers that run together, as the scheduler, quotas and LimitRanges count it (KEP-753). Visits
 * each amount once: a pod may have 200,000 resource names.
 */
export function sumOf(containers: readonly ContainerDemand[], side: "requests" | "limits"): Amounts {
  const running = new Map<string, number>();
  const peak = new Map<string, number>();
  for (const container of containers)
    for (const [name, amount] of Object.entries(container[side])) {
      const sum = (running.get(name) ?? 0) + amount;
      if (container.role === "init") peak.set(name, Math.max(peak.get(name) ?? 0, sum));
      else running.set(name, sum);
    }
  for (const [name, amount] of peak) running.set(name, Math.max(running.get(name) ?? 0, amount));
  return Object.fromEntries(running);
}

function isOvercommitted(resource: string): boolean {
  return resource === "cpu" || resource === "memory";
}

function ownRequests(given: ResourceDemand, containers: readonly ContainerDemand[]): Amounts {
  const sums = Object.entries(sumOf(containers, "requests")).filter(([name]) => isOvercommitted(name));
  return { ...given.limits, ...Object.fromEntries(sums), ...given.requests };
}

function ownLimits(given: Amounts, requests: Amounts, containers: readonly ContainerDemand[]): Amounts {
  const sums = sumOf(containers, "limits");
  const filled = Object.keys(requests)
    .filter((name) => containers.every(({ limits }) => Object.hasOwn(limits, name)))
    .map((name) => [name, Math.max(requests[name] ?? 0, sums[name] ?? 0)] as const);
  return { ...Object.fromEntries(filled), ...given };
}

/**
 * Adds the defaults of `spec.resources` (1.37, pkg/api/pod DefaultPodLevelResources; before, core/v1 SetDefaults_Pod).
 */
function ownDemand(
  resources: PodResources,
  containers: readonly ContainerDemand[],
  others: readonly ContainerDemand[],
  minor: number,
): ResourceDemand {
  const given = { requests: readAmounts(resources.requests), limits: readAmounts(resources.limits) };
  if (minor >= fillsPodLimits) {
    const requests = ownRequests(given, containers);
    return { requests, limits: ownLimits(given.limits, requests, containers) };
  }
  // Kubernetes sets these defaults before the webhook adds the agent, and only if there are limits.
  if (Object.keys(given.limits).length === 0) return given;
  return { requests: ownRequests(given, others), limits: given.limits };
}

/** A pod's demand in a namespace with these LimitRanges. */
export function podDemand(pod: Pod, ranges: readonly LimitRange[], minor: number): PodDemand {
  const defaults = defaultsOf(ranges);
  const containers = containersOf(pod, ranges).map((container) => fill(container, defaults));
  const overhead = readAmounts(pod.spec.overhead);
  const { resources } = pod.spec;
  if (!resources || !hasPodResources(pod, minor)) return { containers, overhead };
  return { containers, own: ownDemand(resources, containers, containers, minor), overhead };
}

/** The demand of the same pod with the agent; `base` is without it. */
export function withAgent(
  base: PodDemand,
  agent: ContainerDemand,
  pod: Pod,
  ranges: readonly LimitRange[],
  minor: number,
): PodDemand {
  const place = base.containers.length - (agent.role === "sidecar" ? pod.spec.containers.length : 0);
  const containers = base.containers.toSpliced(place, 0, fill(agent, defaultsOf(ranges)));
  if (!base.own) return { ...base, containers };
  return {
    ...base,
    containers,
    own: ownDemand(pod.spec.resources ?? {}, containers, base.containers, minor),
  };
}

/** The sum that a quota counts for a pod; a LimitRange counts it without the overhead. */
export function totalDemand({ containers, own, overhead }: PodDemand, withOverhead: boolean): ResourceDemand {
  const requests = { ...sumOf(containers, "requests"), ...own?.requests };
  const limits = { ...sumOf(containers, "limits"), ...own?.limits };
  if (!withOverhead) return { requests, limits };
  const limited = Object.entries(overhead).filter(([name]) => (limits[name] ?? 0) > 0);
  return {
    requests: addAmounts(requests, overhead),
    limits: addAmounts(limits, Object.fromEntries(limited)),
  };
}

export type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

const counted = ["cpu", "memory"] as const;

function classOf({ requests, limits }: ResourceDemand, resource: string): QosClass {
  const [request = 0, limit = 0] = [requests[resource], limits[resource]];
  if (request !== limit) return "Burstable";
  return request === 0 ? "BestEffort" : "Guaranteed";
}

/**
 * The QoS class by Kubernetes's rules (1.37, pkg/apis/core/v1/helper/qos): CPU and memory of all containers, init
 * containers included, decide; pod-level resources, if set, decide alone.
 */
export function qosOfDemand({ containers, own }: PodDemand): QosClass {
  let qosClass: QosClass | undefined;
  for (const one of own ? [own] : containers)
    for (const resource of counted) {
      const found = classOf(one, resource);
      qosClass ??= found;
      if (found !== qosClass) return "Burstable";
    }
  return qosClass ?? "BestEffort";
}
