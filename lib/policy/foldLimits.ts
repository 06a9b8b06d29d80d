import type { InjectionSettings } from "../inject/injectionSettings.ts";
import type { Pod, PodResources } from "../inject/Pod.ts";
import { formatAmount, readAmount } from "../inject/resources/Amounts.ts";
import { findObstacles, type NamespaceLimits } from "../inject/resources/findObstacles.ts";
import type { LimitRange, LimitRangeItem } from "../inject/resources/LimitRange.ts";
import { type ContainerResources, planResources } from "../inject/resources/planResources.ts";
import { podDemand, qosOfDemand } from "../inject/resources/PodDemand.ts";
import { containerBounds } from "../inject/resources/resourceCandidates.ts";
import { countedBy } from "../inject/resources/ResourceQuota.ts";

/**
 * What the agent's resources depend on: the QoS class, and of Burstable pods whether all containers have CPU limits.
 */
const podKinds = ["BestEffort", "Burstable", "Limited", "Guaranteed"] as const;

type PodKind = (typeof podKinds)[number];

const resources = ["cpu", "memory"] as const;

/** Replaces the resources if no agent fits into such pods. */
export const unfit = "none";

/** The smallest container of this kind that the LimitRanges may let through. */
function smallestContainer(kind: PodKind, ranges: readonly LimitRange[]): PodResources {
  const [requests, limits]: [Record<string, string>, Record<string, string>] = [{}, {}];
  if (kind === "BestEffort") return {};
  for (const name of resources) {
    const { min, max, ratio } = containerBounds(ranges, name);
    const low = Math.min(Math.max(min, readAmount(name, name === "cpu" ? "10m" : "16Mi")), max);
    const high = kind === "Guaranteed" ? low : Math.min(low * Math.min(ratio, 2), max);
    requests[name] = formatAmount(name, low);
    if (kind !== "Burstable") limits[name] = formatAmount(name, high);
  }
  return { requests, limits };
}

export function kindOf(pod: Pod, ranges: readonly LimitRange[], minor: number): PodKind {
  const demand = podDemand(pod, ranges, minor);
  const quality = qosOfDemand(demand);
  const isLimited = demand.containers.every(({ limits }) => Object.hasOwn(limits, "cpu"));
  return quality === "Burstable" && isLimited ? "Limited" : quality;
}

function write({ requests = {}, limits = {} }: ContainerResources = {}): string {
  const side = (amounts: Readonly<Record<string, string>>): string =>
    Object.entries(amounts)
      .map(([name, amount]) => `${name}=${amount}`)
      .join(",");
  return `${side(requests)};${side(limits)}`;
}

/** The agent's resources in pods of this kind, as the webhook's own code plans them for the smallest such pod. */
function resourcesFor(
  kind: PodKind,
  settings: InjectionSettings,
  ranges: readonly LimitRange[],
  minor: number,
): string {
  const pod: Pod = { spec: { containers: [{ name: "core", resources: smallestContainer(kind, ranges) }] } };
  const limits: NamespaceLimits = { ranges, quotas: [] };
  const subject = { ends: false, priorityClass: "" };
  const isRefused = [...findObstacles(podDemand(pod, ranges, minor), limits, subject)].length > 0;
  if (isRefused || kindOf(pod, ranges, minor) !== kind) return unfit;
  const plan = planResources(
    pod,
    "container",
    {},
    { settings, server: { minor }, limits, namespace: { name: "" } },
  );
  return plan.fits ? write(plan.resources) : unfit;
}

type Bound = readonly [side: string, resource: string, amount: number];

/** The lowest bound of each amount, such as `requests.cpu=500m,limits.memory=1Gi`. */
function writeLowest(bounds: readonly Bound[]): string {
  const lowest = new Map<string, readonly [resource: string, amount: number]>();
  for (const [side, resource, amount] of bounds) {
    const name = `${side}.${resource}`;
    lowest.set(name, [resource, Math.max(0, Math.min(lowest.get(name)?.[1] ?? Infinity, amount))]);
  }
  return [...lowest]
    .map(([name, [resource, amount]]) => `${name}=${formatAmount(resource, amount)}`)
    .join(",");
}

/** What quotas leave for one more pod. Quotas with scopes count for every pod: an expression can't match the scopes. */
function remainingQuota({ quotas }: NamespaceLimits): string {
  const bounds = quotas.flatMap(({ hard, used }) =>
    Object.entries(hard).flatMap(([name, amount]): readonly Bound[] => {
      const counted = countedBy(name);
      return counted ? [[...counted, amount - (used[name] ?? 0)]] : [];
    }),
  );
  return writeLowest(bounds);
}

/** The most that LimitRanges allow a whole pod. */
function largestPod(items: readonly LimitRangeItem[]): string {
  const bounds = items.flatMap(({ max }) =>
    Object.entries(max).flatMap(([resource, amount]): readonly Bound[] => [
      ["requests", resource, amount],
      ["limits", resource, amount],
    ]),
  );
  return writeLowest(bounds);
}

/**
 * A namespace's LimitRanges and ResourceQuotas as entries of the policy's parameter, which can't read them: the agent's
 * resources for each kind of pod, the most that a pod may have, and what is left for one more pod. Empty for a
 * namespace without any.
 */
export function foldLimits(
  namespace: string,
  limits: NamespaceLimits,
  settings: InjectionSettings,
  minor: number,
): Readonly<Record<string, string>> {
  const folded: Record<string, string> = {};
  const ofContainers = limits.ranges.map((range) => ({
    ...range,
    items: range.items.filter(({ type }) => type === "Container"),
  }));
  const ofPods = limits.ranges.flatMap(({ items }) => items.filter(({ type }) => type === "Pod"));
  // A ratio for the whole pod would need a ResourceTrial for each pod.
  const hasPodRatio = ofPods.some(({ maxLimitRequestRatio }) => Object.keys(maxLimitRequestRatio).length > 0);
  if (limits.ranges.length > 0)
    for (const kind of podKinds)
      folded[`${namespace}.${kind}`] = hasPodRatio
        ? unfit
        : resourcesFor(kind, settings, ofContainers, minor);
  const bounds = { largest: largestPod(ofPods), room: remainingQuota(limits) };
  for (const [name, bound] of Object.entries(bounds))
    if (bound !== "") folded[`${namespace}.${name}`] = bound;
  return folded;
}
