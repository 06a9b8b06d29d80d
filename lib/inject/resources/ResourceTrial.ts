import { names } from "../../contract/names.ts";
import type { InjectionContext } from "../InjectionDecision.ts";
import type { Pod } from "../Pod.ts";
import {
  type NamespaceLimits,
  type Obstacle,
  type QuotaSubject,
  findObstacles,
  noLimits,
} from "./findObstacles.ts";
import {
  type ContainerDemand,
  type PodDemand,
  type QosClass,
  type ResourceDemand,
  podDemand,
  qosOfDemand,
  withAgent,
} from "./PodDemand.ts";

function keyOf({ reason, object }: Obstacle): string {
  return `${reason} ${object}`;
}

/** Checks resources for the agent of one pod against the API server's rules. */
export class ResourceTrial {
  readonly #pod: Pod;
  readonly #minor: number;
  readonly #role: ContainerDemand["role"];
  readonly #limits: NamespaceLimits;
  readonly #subject: QuotaSubject;
  readonly base: PodDemand;
  /** The pod's class without the agent. */
  readonly qosClass: QosClass;
  /** Nothing limits the pod as a whole, so the first candidate fits. */
  readonly free: boolean;
  #before: ReadonlySet<string> | undefined;

  constructor(pod: Pod, { server, limits = noLimits }: InjectionContext, role: ContainerDemand["role"]) {
    this.#pod = pod;
    this.#minor = server.minor;
    this.#role = role;
    this.#limits = limits;
    this.#subject = {
      ends: typeof pod.spec.activeDeadlineSeconds === "number",
      priorityClass: pod.spec.priorityClassName ?? "",
    };
    this.base = podDemand(pod, limits.ranges, server.minor);
    this.qosClass = qosOfDemand(this.base);
    this.free = limits.ranges.length === 0 && limits.quotas.length === 0 && !this.base.own;
  }

  /** Why the API server would refuse or change the pod with such an agent; undefined if it wouldn't. */
  obstacle(agent: ResourceDemand): Obstacle | undefined {
    this.#before ??= new Set([...this.#obstacles(this.base)].map(keyOf));
    const container = { name: names.container, role: this.#role, ...agent };
    const demand = withAgent(this.base, container, this.#pod, this.#limits.ranges, this.#minor);
    for (const obstacle of this.#obstacles(demand))
      // Ignores obstacles that the pod also has without the agent: they may be gone when the pod is created.
      if (!this.#before.has(keyOf(obstacle))) return obstacle;
    return this.#change(demand);
  }

  #obstacles(demand: PodDemand): Iterable<Obstacle> {
    return findObstacles(demand, this.#limits, this.#subject);
  }

  #change(demand: PodDemand): Obstacle | undefined {
    const qosClass = qosOfDemand(demand);
    if (qosClass !== this.qosClass)
      return {
        reason: "pod-resources",
        object: "",
        detail: `the pod's QoS class would be ${qosClass}, not ${this.qosClass}`,
      };
    const lost = Object.keys(this.base.own?.limits ?? {}).find(
      (name) => demand.own?.limits[name] === undefined,
    );
    if (lost === undefined) return undefined;
    return { reason: "pod-resources", object: "", detail: `the pod would lose its ${lost} limit` };
  }
}
