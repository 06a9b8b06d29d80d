import { annotations } from "../../lib/contract/names.ts";
import { objectKey } from "../../lib/kube/KubeObject.ts";
import type { Finding } from "../findings/Finding.ts";
import { countSelected, type Coverage, coverageOf, isOperators, selects } from "./Coverage.ts";
import { type DrainNetwork, listPods, listSome, type Member } from "./DrainNetwork.ts";
import { type Budget, followsCore } from "./observeDrain.ts";
import { describeProposal, proposeBudgets, type Surroundings } from "./proposeBudgets.ts";

const moveFirst =
  "cordon the node and run: kubectl stellar-peers rollout --restart --node NODE --disable-eviction";

const readinessAdvice = `set the chart's agent.readiness=true or the annotation ${annotations.readiness}, and run "kubectl stellar-peers rollout --restart"`;

const growthAdvice = "add validators or lower the threshold; a budget could only block the drain";

function describeEarly(members: readonly Member[]): string {
  return `the readiness of ${listPods(members)} does not wait for a synced Core`;
}

function listBudgets(budgets: readonly Budget[]): string {
  return listSome(budgets.map(objectKey));
}

export function describeSpare({ margin, members, name }: DrainNetwork): string {
  const count = `${members.length} ${members.length === 1 ? "validator" : "validators"}`;
  return `${name} can spare ${margin.spare === 0 ? "none" : margin.spare} of its ${count} here`;
}

/** How to get the right budgets. A command stands last, so that it can be copied. */
function adviseBudgets(network: DrainNetwork, coverage: readonly Coverage[], around: Surroundings): string {
  const proposal = proposeBudgets(network, coverage, around);
  if (!proposal)
    return "give the validators a label that their neighbors lack, so that a budget can select them";
  if (proposal.budgets.length === 0) return `before each drain, ${moveFirst}`;
  const { conflicts, limit } = proposal;
  const shared = conflicts.filter(
    (budget) =>
      countSelected(budget, around.pods) > network.members.filter(({ pod }) => selects(budget, pod)).length,
  );
  const command = describeProposal({
    ...proposal,
    conflicts: conflicts.filter((one) => !shared.includes(one)),
  });
  return [
    ...(shared.length > 0 ? [`take the validators out of the selector of ${listBudgets(shared)}`] : []),
    ...(limit === 0
      ? [`no set of budgets can allow an eviction safely, so before each drain, ${moveFirst}`]
      : []),
    `${limit === 0 ? "to hold drains until then" : "apply the right budget"}: ${command}`,
  ].join("; ");
}

function describeCoverage({ budgets, limit, members }: Coverage): string {
  return budgets.length === 0
    ? `no PodDisruptionBudget selects ${listPods(members)}`
    : `${listBudgets(budgets)} allows ${limit} ${limit === 1 ? "eviction" : "evictions"}`;
}

function unsafeFindings(
  network: DrainNetwork,
  coverage: readonly Coverage[],
  around: Surroundings,
): Finding[] {
  const { margin } = network;
  const open = coverage.filter(({ limit }) => limit > 0);
  const loss = margin.lossWithin(coverage);
  const early = open.flatMap(({ members }) => members).filter(({ pod }) => !followsCore(pod));
  // Without readiness, a budget lets the next pod go while the last Core still starts.
  const isEarly = margin.lossWithin([...coverage, { keys: early.map(({ key }) => key), limit: Infinity }]);
  if (!loss && !isEarly) return [];
  const cost = (loss ?? isEarly) === "organization" ? " and keep each organization present" : "";
  const isHopeless = loss !== undefined && margin.spare === 0;
  const needsProbe = early.length > 0 && !isHopeless;
  const reasons = [
    ...(loss ? [listSome(open.map(describeCoverage))] : []),
    ...(needsProbe ? [describeEarly(early)] : []),
  ];
  const steps = isHopeless
    ? [growthAdvice]
    : [...(needsProbe ? [readinessAdvice] : []), ...(loss ? [adviseBudgets(network, coverage, around)] : [])];
  const detail = `${describeSpare(network)}${cost}, but ${reasons.join(", and ")}`;
  return [{ severity: "note", code: "drain-unsafe", detail, action: steps.join("; ") }];
}

function describeBlock({ budgets, members }: Coverage): string {
  if (budgets.length > 1)
    return `${listBudgets(budgets)} all select ${listPods(members)}, and a pod with two budgets can't be evicted`;
  return `${listBudgets(budgets)} allows no eviction of ${listPods(members)}`;
}

function blockedFindings(
  network: DrainNetwork,
  coverage: readonly Coverage[],
  around: Surroundings,
): Finding[] {
  const blocked = coverage.filter(({ limit }) => limit === 0);
  if (blocked.length === 0) return [];
  const operators = blocked.filter(({ budgets }) => budgets.length === 1 && budgets.some(isOperators));
  const others = blocked.filter((one) => !operators.includes(one));
  const byOperator = `the operator's budgets allow no eviction of ${listPods(operators.flatMap(({ members }) => members))}`;
  const detail = listSome([...(operators.length > 0 ? [byOperator] : []), ...others.map(describeBlock)]);
  const canOpen =
    others.some(({ budgets }) => !budgets.some(isOperators)) &&
    (proposeBudgets(network, coverage, around)?.limit ?? 0) > 0;
  const force = network.margin.spare === 0 ? " --force (this stops the network until the pod is back)" : "";
  const action = canOpen
    ? adviseBudgets(network, coverage, around)
    : `before each drain, ${moveFirst}${force}`;
  return [{ severity: "note", code: "drain-blocked", detail, action }];
}

/** What is certain if the budgets can't be read: none that allows an eviction would protect the network. Pure. */
export function findingsForAnyBudget(network: DrainNetwork): readonly Finding[] {
  const { margin, members } = network;
  const early = members.filter(({ pod }) => !followsCore(pod));
  if (margin.spare > 0 && !margin.lossWithout(early.map(({ key }) => key))) return [];
  const reason = margin.spare > 0 ? `, and ${describeEarly(early)}` : "";
  const detail = `${describeSpare(network)}${reason}, so only a budget that blocks the drain protects it`;
  const action =
    margin.spare > 0
      ? `${readinessAdvice}; to get the right budget, run this as a user who may list PodDisruptionBudgets`
      : growthAdvice;
  return [{ severity: "note", code: "drain-unsafe", detail, action }];
}

/** Whether evictions can take more validators than a network can spare, or can't take one at all. Pure. */
export function evictionFindings(network: DrainNetwork, around: Surroundings): readonly Finding[] {
  const coverage = coverageOf(network.members, around.budgets, around.pods);
  return [...unsafeFindings(network, coverage, around), ...blockedFindings(network, coverage, around)];
}
