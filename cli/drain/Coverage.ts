import type { ClusterPod, KubeObject } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";
import type { Member } from "./DrainNetwork.ts";
import type { Allowance } from "../network/Margin.ts";
import type { Budget } from "./observeDrain.ts";

/** Validators that the same budgets select, and how many of them a drain can evict while all pods are Ready. */
export interface Coverage extends Allowance {
  readonly members: readonly Member[];
  readonly budgets: readonly Budget[];
}

/** The operator makes a budget and a Service for each StellarNode, and undoes changes to them. */
export function isOperators({ metadata }: KubeObject): boolean {
  return metadata.ownerReferences?.some(({ kind }) => kind === "StellarNode") ?? false;
}

/** In policy/v1 an empty selector matches every pod of the namespace, and a missing one none. */
export function selects({ metadata, spec }: Budget, pod: ClusterPod): boolean {
  if (metadata.namespace !== pod.metadata.namespace || !spec?.selector) return false;
  return matchesSelector(pod.metadata.labels ?? {}, spec.selector);
}

/** The budget's controller also counts pods that lack our labels. */
export function countSelected(budget: Budget, pods: readonly ClusterPod[]): number {
  return Math.max(budget.status?.expectedPods ?? 0, pods.filter((pod) => selects(budget, pod)).length);
}

/** Percentages round up (Kubernetes 1.37, getExpectedPodCount in pkg/controller/disruption). */
function evictionsAllowed(budget: Budget, pods: readonly ClusterPod[]): number {
  const { maxUnavailable, minAvailable } = budget.spec ?? {};
  const total = countSelected(budget, pods);
  const count = (value: number | string): number =>
    typeof value === "number" ? value : Math.ceil((Number.parseInt(value, 10) * total) / 100);
  if (maxUnavailable !== undefined) return count(maxUnavailable);
  return minAvailable === undefined ? 0 : Math.max(0, total - count(minAvailable));
}

/** The server refuses to evict a pod that two budgets select (pkg/registry/core/pod/storage/eviction.go). */
function limitOf([budget, second]: readonly Budget[], pods: readonly ClusterPod[]): number {
  if (!budget) return Infinity;
  return second ? 0 : evictionsAllowed(budget, pods);
}

/** Groups validators by the budgets that select them. `pods` are all that are known. Pure. */
export function coverageOf(
  validators: readonly Member[],
  all: readonly Budget[],
  pods: readonly ClusterPod[],
): readonly Coverage[] {
  const selected = validators.map((member) => ({
    member,
    budgets: all.filter((one) => selects(one, member.pod)),
  }));
  const groups = Map.groupBy(selected, ({ budgets }) => budgets.map((one) => all.indexOf(one)).join());
  return [...groups.values()].map((group) => {
    const members = group.map(({ member }) => member);
    const budgets = group[0]?.budgets ?? [];
    const limit = Math.min(members.length, limitOf(budgets, pods));
    return { members, budgets, limit, keys: members.map(({ key }) => key) };
  });
}
