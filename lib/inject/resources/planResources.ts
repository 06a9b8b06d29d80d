import type { AgentOptions } from "../agentOptions.ts";
import type { InjectionContext } from "../InjectionDecision.ts";
import type { Pod } from "../Pod.ts";
import { type Amounts, formatAmount, readAmount } from "./Amounts.ts";
import { type NamespaceLimits, type Obstacle, noLimits } from "./findObstacles.ts";
import { type ContainerDemand, type PodDemand, type ResourceDemand, sumOf } from "./PodDemand.ts";
import {
  type ResourceCandidate,
  combineResources,
  containerBounds,
  resourceCandidates,
} from "./resourceCandidates.ts";
import { countedBy } from "./ResourceQuota.ts";
import { ResourceTrial } from "./ResourceTrial.ts";

export interface ContainerResources {
  readonly requests?: Readonly<Record<string, string>>;
  readonly limits?: Readonly<Record<string, string>>;
}

/** The agent's resources, or why none fit. */
type ResourcePlan =
  | { readonly fits: true; readonly resources: ContainerResources | undefined }
  | { readonly fits: false; readonly reason: Obstacle["reason"]; readonly detail: string };

type Side = "requests" | "limits";

/** The original texts of amounts that are used unchanged. */
type Wordings = ReadonlyMap<string, string>;

const storage = "ephemeral-storage";

/** What the limits on the whole pod leave for the agent. */
function headroomOf(base: PodDemand, limits: NamespaceLimits, side: Side, resource: string): number {
  const sum =
    sumOf(
      base.containers.filter(({ role }) => role !== "init"),
      side,
    )[resource] ?? 0;
  const overhead = base.overhead[resource] ?? 0;
  const ofPods = limits.ranges.flatMap(({ items }) =>
    items.filter(({ type }) => type === "Pod").map(({ max }) => max[resource] ?? Infinity),
  );
  const ofQuotas = limits.quotas.flatMap(({ hard, used }) =>
    Object.entries(hard).flatMap(([name, amount]) => {
      const [counted, of] = countedBy(name) ?? [];
      return counted === side && of === resource ? amount - (used[name] ?? 0) - overhead : [];
    }),
  );
  const own = base.own?.[side][resource] ?? Infinity;
  return Math.max(0, Math.min(own, ...ofPods, ...ofQuotas) - sum);
}

function candidatesOf(
  trial: ResourceTrial,
  limits: NamespaceLimits,
  resource: "cpu" | "memory",
  wanted: { readonly request: number; readonly limit: number },
): Iterable<ResourceCandidate> {
  const { base } = trial;
  return resourceCandidates({
    resource,
    wanted,
    base,
    qosClass: trial.qosClass,
    bounds: containerBounds(limits.ranges, resource),
    headroom: {
      requests: trial.free ? Infinity : headroomOf(base, limits, "requests", resource),
      limits: trial.free ? Infinity : headroomOf(base, limits, "limits", resource),
    },
  });
}

/**
 * Candidates for the agent's resources other than CPU and memory, best first. It replaces LimitRanger's defaults with
 * the storage that the agent needs, and no devices. If all other containers limit their storage, a cluster's policy may
 * require that: the agent does so too, unless a quota has no room. It never has the only such limit: the kubelet takes
 * the containers' sum for the whole pod's, and would evict the validator for Core's own data
 * (podEphemeralStorageLimitEviction in pkg/kubelet/eviction).
 */
function otherResources(
  { ranges }: NamespaceLimits,
  { containers }: PodDemand,
  wanted: { readonly request: number; readonly limit: number },
): readonly ReadonlyMap<string, ResourceCandidate>[] {
  const items = ranges.flatMap(({ items }) => items).filter(({ type }) => type === "Container");
  const named = new Set(items.flatMap((item) => Object.keys({ ...item.default, ...item.defaultRequest })));
  const devices = [...named]
    .filter((name) => name.includes("/") && containerBounds(ranges, name).min === 0)
    .map((name) => [name, { request: 0, limit: 0 }] as const);
  const { min, max, ratio } = containerBounds(ranges, storage);
  const request = Math.min(Math.max(Math.min(wanted.request, wanted.limit), min), max);
  const limit = Math.min(Math.max(wanted.limit, request), max, request * ratio);
  const withStorage = (candidate: ResourceCandidate): ReadonlyMap<string, ResourceCandidate> =>
    new Map([[storage, candidate], ...devices]);
  const isLimited = ({ limits }: ContainerDemand): boolean => Object.hasOwn(limits, storage);
  if (named.has(storage)) return [withStorage(containers.some(isLimited) ? { request, limit } : { request })];
  const areAllLimited = containers.filter(({ role }) => role === "container").every(isLimited);
  return [...(areAllLimited ? [withStorage({ request, limit })] : []), new Map(devices)];
}

function amountsOf(candidates: ReadonlyMap<string, ResourceCandidate>, side: "request" | "limit"): Amounts {
  const entries = [...candidates].flatMap(([name, candidate]) => {
    const amount = candidate[side];
    return amount === undefined ? [] : [[name, amount] as const];
  });
  return Object.fromEntries(entries);
}

function write(amounts: Amounts, wordings: Wordings): Readonly<Record<string, string>> | undefined {
  const entries = Object.entries(amounts).map(([name, amount]) => {
    return [name, wordings.get(`${name} ${amount}`) ?? formatAmount(name, amount)] as const;
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function writeResources(demand: ResourceDemand, wordings: Wordings): ContainerResources | undefined {
  const requests = write(demand.requests, wordings);
  const limits = write(demand.limits, wordings);
  if (!requests && !limits) return undefined;
  return { ...(requests ? { requests } : {}), ...(limits ? { limits } : {}) };
}

/**
 * Plans the agent's requests and limits so that the pod keeps its QoS class and the API server admits it wherever it
 * would without the agent. In a BestEffort pod the agent gets none; in a Guaranteed pod, requests that equal the
 * limits; in a Burstable pod, a CPU limit only if all other containers have one. An agent in a pod with pod-level
 * resources shares those. Requests rise to a LimitRange's minimum or ratio; limits drop to what LimitRanges and quotas
 * leave. Each candidate is checked by the API server's own rules.
 */
export function planResources(
  pod: Pod,
  mode: "container" | "native",
  given: AgentOptions["resources"],
  context: InjectionContext,
): ResourcePlan {
  const limits = context.limits ?? noLimits;
  const trial = new ResourceTrial(pod, context, mode === "native" ? "sidecar" : "container");
  const wanted = combineResources(given, context.settings.resources, trial.qosClass);
  const wordings = new Map<string, string>();
  const amount = (name: string, text: string): number => {
    const read = readAmount(name, text);
    wordings.set(`${name} ${read}`, text);
    return read;
  };
  const amounts = (name: "cpu" | "memory") => ({
    request: amount(name, wanted[name].request),
    limit: amount(name, wanted[name].limit),
  });
  let first: Obstacle | undefined;
  const [cpus, memories] = [amounts("cpu"), amounts("memory")];
  const { storageRequest, storageLimit } = context.settings.resources;
  const wantedStorage = { request: amount(storage, storageRequest), limit: amount(storage, storageLimit) };
  for (const others of otherResources(limits, trial.base, wantedStorage))
    for (const cpu of candidatesOf(trial, limits, "cpu", cpus))
      for (const memory of candidatesOf(trial, limits, "memory", memories)) {
        const all = new Map([["cpu", cpu], ["memory", memory], ...others]);
        const demand = { requests: amountsOf(all, "request"), limits: amountsOf(all, "limit") };
        // The API server sets a missing request to the limit.
        const filled = { ...demand, requests: { ...demand.limits, ...demand.requests } };
        // Without limits on the pod, the first candidate fits and keeps the QoS class.
        const obstacle = trial.free ? undefined : trial.obstacle(filled);
        if (!obstacle) return { fits: true, resources: writeResources(demand, wordings) };
        first ??= obstacle;
      }
  const { reason, detail } = first ?? { reason: "pod-resources", detail: "nothing fits" };
  return { fits: false, reason, detail: `no resources fit for the agent: ${detail}` };
}
