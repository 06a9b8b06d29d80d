import { readPod } from "../readPod.ts";
import { type Amounts, formatAmount } from "./Amounts.ts";
import type { LimitRange, LimitRangeItem } from "./LimitRange.ts";
import { type PodDemand, podDemand, qosOfDemand, type ResourceDemand, totalDemand } from "./PodDemand.ts";
import { countedBy, type QuotaScope, type ResourceQuota } from "./ResourceQuota.ts";

/** A namespace's rules for the resources of new pods. */
export interface NamespaceLimits {
  readonly ranges: readonly LimitRange[];
  readonly quotas: readonly ResourceQuota[];
}

export const noLimits: NamespaceLimits = { ranges: [], quotas: [] };

/** Why the API server would refuse a pod because of its resources. */
export interface Obstacle {
  readonly reason: "limit-range" | "resource-quota" | "pod-resources";
  /** The name of the LimitRange or ResourceQuota; empty for the pod itself. */
  readonly object: string;
  readonly detail: string;
}

/** What quota scopes read from a pod besides its resources. */
export interface QuotaSubject {
  /** Has `activeDeadlineSeconds`. */
  readonly ends: boolean;
  readonly priorityClass: string;
}

function* ruleOf(
  item: LimitRangeItem,
  { requests, limits }: ResourceDemand,
  whose: string,
): Generator<string> {
  const format = (name: string, amounts: Amounts): string =>
    amounts[name] === undefined ? "none" : formatAmount(name, amounts[name]);
  for (const [name, min] of Object.entries(item.min)) {
    if ((requests[name] ?? -1) < min || (limits[name] ?? min) < min)
      yield `min ${name} ${formatAmount(name, min)}, ${whose} requests ${format(name, requests)}, limit ${format(name, limits)}`;
  }
  for (const [name, max] of Object.entries(item.max)) {
    if ((limits[name] ?? Infinity) > max || (requests[name] ?? 0) > max)
      yield `max ${name} ${formatAmount(name, max)}, ${whose} requests ${format(name, requests)}, limit ${format(name, limits)}`;
  }
  for (const [name, ratio] of Object.entries(item.maxLimitRequestRatio)) {
    const [request = 0, limit = 0] = [requests[name], limits[name]];
    if (request === 0 || limit === 0 || (limit / request) * 1000 > ratio)
      yield `maxLimitRequestRatio ${name} ${ratio / 1000}, ${whose} requests ${format(name, requests)}, limit ${format(name, limits)}`;
  }
}

function* rangeObstacles(demand: PodDemand, ranges: readonly LimitRange[]): Generator<Obstacle> {
  for (const { name, items } of ranges)
    for (const item of items) {
      const subjects: readonly (readonly [string, ResourceDemand])[] =
        item.type === "Pod"
          ? [["the pod", totalDemand(demand, false)]]
          : item.type === "Container"
            ? demand.containers.map((one) => [`container ${one.name}`, one])
            : [];
      for (const [whose, subject] of subjects)
        for (const detail of ruleOf(item, subject, whose))
          yield { reason: "limit-range", object: name, detail: `LimitRange ${name}: ${item.type} ${detail}` };
    }
}

function matches({ name, operator, values }: QuotaScope, demand: PodDemand, subject: QuotaSubject): boolean {
  if (name === "Terminating") return subject.ends;
  if (name === "NotTerminating") return !subject.ends;
  if (name === "BestEffort") return qosOfDemand(demand) === "BestEffort";
  if (name === "NotBestEffort") return qosOfDemand(demand) !== "BestEffort";
  if (name !== "PriorityClass") return true;
  if (operator === "Exists") return subject.priorityClass !== "";
  if (operator === "DoesNotExist") return subject.priorityClass === "";
  return values.includes(subject.priorityClass) === (operator === "In");
}

function* exceeded(quota: ResourceQuota, demand: PodDemand): Generator<string> {
  const usage = totalDemand(demand, true);
  for (const [name, hard] of Object.entries(quota.hard)) {
    const [side, resource] = countedBy(name) ?? ["requests", name];
    const amount = usage[side][resource] ?? 0;
    const used = quota.used[name] ?? 0;
    if (amount > 0 && amount + used > hard)
      yield `${name} ${formatAmount(resource, hard)}, used ${formatAmount(resource, used)}, the pod has ${formatAmount(resource, amount)}`;
    // Kubernetes requires a value in each container, but only for CPU and memory.
    const bare = demand.containers.find((container) => container[side][resource] === undefined);
    if (bare && !demand.own && resource !== "ephemeral-storage")
      yield `${name} is required, container ${bare.name} has none`;
  }
}

function* quotaObstacles(
  demand: PodDemand,
  quotas: readonly ResourceQuota[],
  subject: QuotaSubject,
): Generator<Obstacle> {
  for (const quota of quotas.filter(({ scopes }) => scopes.every((one) => matches(one, demand, subject))))
    for (const detail of exceeded(quota, demand))
      yield {
        reason: "resource-quota",
        object: quota.name,
        detail: `ResourceQuota ${quota.name}: ${detail}`,
      };
}

/** The pod's own validation (1.37, validatePodResourceConsistency). */
function* ownObstacles({ containers, own }: PodDemand): Generator<Obstacle> {
  const obstacle = (detail: string): Obstacle => ({ reason: "pod-resources", object: "", detail });
  for (const { name, requests, limits } of containers)
    for (const [resource, request] of Object.entries(requests))
      if (request > (limits[resource] ?? Infinity))
        yield obstacle(`container ${name} requests more ${resource} than its limit`);
  if (!own) return;
  const sums = totalDemand({ containers, overhead: {} }, false).requests;
  for (const [resource, request] of Object.entries(own.requests)) {
    if ((sums[resource] ?? 0) > request)
      yield obstacle(
        `the containers together request more ${resource} than the pod, ${formatAmount(resource, request)}`,
      );
    if (request > (own.limits[resource] ?? Infinity))
      yield obstacle(`the pod requests more ${resource} than its limit`);
  }
  for (const { name, role, limits } of containers)
    for (const [resource, limit] of Object.entries(limits))
      if (role === "container" && limit > (own.limits[resource] ?? Infinity))
        yield obstacle(`container ${name} has a higher ${resource} limit than the pod`);
}

/** Finds every reason for which the API server would refuse a pod with this demand. */
export function* findObstacles(
  demand: PodDemand,
  limits: NamespaceLimits,
  subject: QuotaSubject,
): Generator<Obstacle> {
  yield* ownObstacles(demand);
  yield* rangeObstacles(demand, limits.ranges);
  yield* quotaObstacles(demand, limits.quotas, subject);
}

/**
 * Subtracts an existing pod from the usage of its namespace's quotas, to plan for its replacement.
 */
export function withoutUsage(limits: NamespaceLimits, object: unknown, minor: number): NamespaceLimits {
  const pod = readPod(object);
  if (!pod) return limits;
  const usage = totalDemand(podDemand(pod, [], minor), true);
  const quotas = limits.quotas.map((quota) => {
    const used = Object.entries(quota.used).map(([name, amount]) => {
      const [side, resource] = countedBy(name) ?? ["requests", name];
      return [name, Math.max(0, amount - (usage[side][resource] ?? 0))] as const;
    });
    return { ...quota, used: Object.fromEntries(used) };
  });
  return { ...limits, quotas };
}
