import type { AgentOptions } from "../agentOptions.ts";
import { type InjectionSettings, injectionVariables } from "../injectionSettings.ts";
import { type Amounts, parseQuantity, readAmount } from "./Amounts.ts";
import type { LimitRange } from "./LimitRange.ts";
import type { PodDemand, QosClass } from "./PodDemand.ts";
import { isReservable } from "./saneAmounts.ts";

/** Quantities in Kubernetes's notation. */
interface WantedResource {
  readonly request: string;
  readonly limit: string;
}

export const defaultLimits = {
  cpu: injectionVariables.resources.cpuLimit.fallback ?? "",
  memory: injectionVariables.resources.memoryLimit.fallback ?? "",
} as const;

function larger(a: string, b: string): string {
  return (parseQuantity(a) ?? 0) >= (parseQuantity(b) ?? 0) ? a : b;
}

function smaller(a: string, b: string): string {
  return larger(a, b) === a ? b : a;
}

/**
 * The agent's resources before the namespace's limits apply. An annotation overrides its setting, and also the setting
 * that contradicts it. In Guaranteed pods an annotated CPU request is also the limit, and a limit that is
 * too high to request counts as not set.
 */
export function combineResources(
  given: AgentOptions["resources"],
  settings: InjectionSettings["resources"],
  qosClass: QosClass,
): Readonly<Record<"cpu" | "memory", WantedResource>> {
  const kept = (limit: string | undefined, resource: "cpu" | "memory"): string | undefined =>
    qosClass === "Guaranteed" && !isReservable(limit ?? "0", resource) ? undefined : limit;
  const setMemoryLimit =
    kept(settings.memoryLimit, "memory") ??
    larger(defaultLimits.memory, given.memoryRequest ?? settings.memoryRequest);
  const memoryLimit = kept(given.memoryLimit, "memory") ?? larger(setMemoryLimit, given.memoryRequest ?? "0");
  const cpuRequest = given.cpuRequest ?? settings.cpuRequest;
  const cpuLimit = larger(kept(settings.cpuLimit, "cpu") ?? defaultLimits.cpu, cpuRequest);
  return {
    cpu: {
      request: cpuRequest,
      limit: qosClass === "Guaranteed" ? (given.cpuRequest ?? cpuLimit) : cpuLimit,
    },
    memory: {
      request: given.memoryRequest ?? smaller(settings.memoryRequest, memoryLimit),
      limit: memoryLimit,
    },
  };
}

/** A possible request and limit of the agent for one resource; either may be unset. */
export interface ResourceCandidate {
  readonly request?: number;
  readonly limit?: number;
}

/** What decides the candidates for one resource. */
interface ResourceQuestion {
  readonly resource: "cpu" | "memory";
  /** From settings and annotations. */
  readonly wanted: { readonly request: number; readonly limit: number };
  readonly bounds: ContainerBounds;
  /** What the limits on the whole pod leave for the agent. */
  readonly headroom: { readonly requests: number; readonly limits: number };
  /** The pod without the agent, and its QoS class. */
  readonly base: PodDemand;
  readonly qosClass: QosClass;
}

/** LimitRanges' rules for one resource of each container. */
interface ContainerBounds {
  readonly min: number;
  readonly max: number;
  /** The highest quotient of limit and request. */
  readonly ratio: number;
  /** LimitRanger would set a missing value. */
  readonly filled: boolean;
}

const unbounded: ContainerBounds = { min: 0, max: Infinity, ratio: Infinity, filled: false };

/** The strictest bounds of all LimitRanges for one container. */
export function containerBounds(ranges: readonly LimitRange[], resource: string): ContainerBounds {
  if (ranges.length === 0) return unbounded;
  const items = ranges.flatMap(({ items }) => items).filter(({ type }) => type === "Container");
  const values = (pick: (item: (typeof items)[number]) => Amounts): readonly number[] =>
    items.flatMap((item) => pick(item)[resource] ?? []);
  return {
    min: Math.max(0, ...values(({ min }) => min)),
    max: Math.min(Infinity, ...values(({ max }) => max)),
    ratio: Math.min(Infinity, ...values((item) => item.maxLimitRequestRatio)) / 1000,
    filled: [...values((item) => item.default), ...values((item) => item.defaultRequest)].length > 0,
  };
}

function both(amount: number): ResourceCandidate {
  return { request: amount, limit: amount };
}

function areOthersLimited({ base, resource }: ResourceQuestion): boolean {
  return base.containers.every(({ limits }) => Object.hasOwn(limits, resource));
}

function* burstable(question: ResourceQuestion): Generator<ResourceCandidate> {
  const { bounds, headroom, resource, wanted } = question;
  const { min, max, ratio, filled } = bounds;
  const step = readAmount(resource, resource === "cpu" ? "1m" : "1Mi");
  const roundUp = (amount: number): number => Math.ceil(amount / step) * step;
  const request = Math.max(wanted.request, min);
  const limit = Math.min(Math.max(wanted.limit, request), max);
  // The agent always has a memory limit.
  const limited = resource === "memory" || filled || max < Infinity || ratio < Infinity;
  if (!limited && !areOthersLimited(question)) yield { request };
  for (const most of [limit, Math.min(limit, headroom.limits)]) {
    yield { request: Math.max(request, Math.min(most, roundUp(most / ratio))), limit: most };
    yield { request, limit: Math.min(most, request * ratio) };
  }
  yield both(request);
}

function* guaranteed({ bounds, headroom, wanted }: ResourceQuestion): Generator<ResourceCandidate> {
  const least = Math.max(wanted.request, bounds.min);
  const most = Math.min(Math.max(wanted.limit, bounds.min), bounds.max);
  yield both(most);
  yield both(Math.max(least, Math.min(most, headroom.requests, headroom.limits)));
  yield both(least);
}

/** For a pod with pod-level resources: the agent's own must fit into those. */
function* shared(question: ResourceQuestion): Generator<ResourceCandidate> {
  const { base, bounds, resource } = question;
  const fillsLimit = areOthersLimited(question) && base.own?.limits[resource] === undefined;
  if (!bounds.filled && !fillsLimit) yield {};
  yield* guaranteed(question);
  yield both(0);
  yield { request: 0 };
  yield {};
}

/**
 * The agent's candidates for a resource, best first; planResources tries them. A candidate is below the configured
 * request only in a pod with pod-level resources.
 */
export function resourceCandidates(question: ResourceQuestion): Iterable<ResourceCandidate> {
  if (question.base.own) return shared(question);
  if (question.qosClass === "BestEffort") return [{}];
  return question.qosClass === "Guaranteed" ? guaranteed(question) : burstable(question);
}
