import { names } from "../../lib/contract/names.ts";
import type { ClusterPod } from "../../lib/kube/KubeObject.ts";
import { isValidator } from "../../lib/inject/Pod.ts";
import { controllerOf } from "../../webhook/provision/survey/Eviction.ts";
import { isReady, mayShareNetwork } from "../../webhook/provision/survey/podHealth.ts";
import { agentOf, statusOf } from "../cluster/podContainers.ts";
import { describeAgentFailure } from "./checkAgent.ts";
import type { Survey, Validator } from "./CoreSurvey.ts";
import { decideRestart, isUp, neighborsOf, type RestartDecision } from "./decideRestart.ts";
import { ownContainers } from "./describeRestart.ts";
import { membersOf, revisionLabel, type Workload } from "./observeOwner.ts";
import type { RestartStep } from "./planRollout.ts";
import { keysOf } from "../../lib/contract/QuorumSet.ts";
import { findUnreadyPredecessor, inRestartOrder } from "./restartOrder.ts";
import { describeAbsence, isCoreWell, isFailing, isOnItsWay, isStarting, isStranded } from "./returning.ts";
import { hasValidatorLabels } from "./validatorPods.ts";

export interface TurnRules {
  /** Do not ask whether the network can spare a pod. */
  readonly force: boolean;
  /** Pods that are neither restarted nor waited for, as `namespace/pod`. */
  readonly skipped: ReadonlySet<string>;
  /** Pods from this time on were restarted by an earlier run, in milliseconds since 1970. */
  readonly createdBefore?: number | undefined;
}

/** A pod of the plan that still exists. */
export interface Target {
  readonly step: RestartStep;
  readonly validator: Validator;
}

/** `broken`: a pod that already has what this one would get is down. */
export type TurnDecision = RestartDecision | { readonly verdict: "broken"; readonly reason: string };

/** A skipped pod that closes ledgers keeps its say. Any other counts like a validator outside the cluster. */
export function withoutSkipped(survey: Survey, { skipped }: TurnRules): Survey {
  return { ...survey, validators: survey.validators.filter((one) => !skipped.has(one.name) || isUp(one)) };
}

function createdAt({ metadata }: ClusterPod): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

function imagesOf(pod: Pick<ClusterPod, "spec">): string {
  return ownContainers(pod)
    .map(({ image }) => image)
    .join();
}

function missesSomeone({ core }: Validator): boolean {
  if (core.state !== "answers") return true;
  const { heard, key, sets } = core.report;
  return [...sets.values()].flatMap(keysOf).some((one) => one !== key && !heard.has(one));
}

/**
 * True if `other` was made from the template that the target would get. Validators often have a StatefulSet each, so a
 * newer pod with the same images counts, too: if these are new to the target, or if it may be the target's fellow.
 */
function hasNextTemplate(other: ClusterPod, { step, validator }: Target, rules: TurnRules): boolean {
  const { owner, pod, replacement } = step.candidate;
  if (controllerOf(other) === controllerOf(pod))
    return owner.revision === undefined || other.metadata.labels?.[revisionLabel] === owner.revision;
  const next = replacement?.state === "admitted" ? replacement.value : (owner.template ?? pod);
  if (!(createdAt(other) > createdAt(pod)) || imagesOf(other) !== imagesOf(next)) return false;
  const isResumed = createdAt(other) >= (rules.createdBefore ?? Infinity);
  const isNear = isResumed || other.metadata.namespace === pod.metadata.namespace;
  return imagesOf(next) !== imagesOf(pod) || (isNear && missesSomeone(validator));
}

function findBrokenTemplate(target: Target, others: readonly Validator[], survey: Survey, rules: TurnRules) {
  const isDown = (other: Validator): boolean => {
    if (isFailing(other)) return true;
    if (isOnItsWay(other, survey)) return false;
    const isBehind = other.core.state === "answers" && !isUp(other) && isUp(target.validator);
    return other.core.state === "down" || isBehind || (!isReady(other.pod) && isReady(target.validator.pod));
  };
  const broken = others.find((other) => isDown(other) && hasNextTemplate(other.pod, target, rules));
  return (
    broken &&
    `${broken.name} has the template that this pod would get, and is down: ${describeAbsence(broken)}`
  );
}

function findBrokenAgent({ step, validator }: Target, others: readonly Validator[], { now }: Survey) {
  const { agentImage } = step;
  const runsIt =
    agentOf(validator.pod)?.image === agentImage && statusOf(validator.pod, names.container)?.state?.running;
  if (agentImage === undefined || runsIt) return undefined;
  for (const { name, pod } of others) {
    const failure = agentOf(pod)?.image === agentImage ? describeAgentFailure(pod, now) : undefined;
    if (failure !== undefined)
      return `${name} has the agent that this pod would get, ${agentImage}, and it does not run (${failure})`;
  }
  return undefined;
}

/** A pod that the run which restarted it would have waited for. Without `--force`, `decideRestart` awaits the Cores. */
function findReturning(
  { validator }: Target,
  others: readonly Validator[],
  survey: Survey,
  { force }: TurnRules,
) {
  const isSibling = (other: Validator): boolean => controllerOf(other.pod) === controllerOf(validator.pod);
  const votes = ({ pod }: Validator): boolean => isValidator(pod) || !hasValidatorLabels(pod);
  const returning = others
    // Two pods that only lack their readiness must not wait for each other.
    .filter((other) => isOnItsWay(other, survey) && (!isCoreWell(other) || isReady(validator.pod)))
    .find(
      (other) =>
        isSibling(other) ||
        (votes(other) && (force || isUp(other)) && neighborsOf(validator, survey).includes(other)),
    );
  return returning && `${returning.name} is not back yet: ${describeAbsence(returning)}`;
}

/** What the pods of earlier restarts say against this one. `--force` overrules none of it. */
function findHold(target: Target, survey: Survey, rules: TurnRules): TurnDecision | undefined {
  const { validator } = target;
  const { state } = validator.core;
  const isBehind = state !== "unknown" && !isCoreWell(validator) && neighborsOf(validator, survey).some(isUp);
  // A restart costs nothing, and may be the repair.
  if (state === "down" || isBehind) return undefined;
  const others = survey.validators.filter(
    (other) => other !== validator && !rules.skipped.has(other.name) && !isStranded(other, survey),
  );
  const broken = findBrokenAgent(target, others, survey) ?? findBrokenTemplate(target, others, survey, rules);
  if (broken !== undefined) return { verdict: "broken", reason: broken };
  const returning = findReturning(target, others, survey, rules);
  return returning === undefined ? undefined : { verdict: "wait", reason: returning };
}

/** A Core that has just started may not listen yet. That is no excuse if no Core can be asked. */
function excuseStarting(decision: RestartDecision, validator: Validator, survey: Survey): RestartDecision {
  if (decision.verdict !== "unknown") return decision;
  const network = [validator, ...neighborsOf(validator, survey)];
  const starting = network.find(({ core, pod }) => core.state === "unknown" && isStarting(pod, survey.now));
  return starting && network.some(({ core }) => core.state === "answers")
    ? { verdict: "wait", reason: `${starting.name} is not back yet: ${describeAbsence(starting)}` }
    : decision;
}

/** Decides whether it is this pod's turn. */
export function decideTurn(target: Target, whole: Survey, rules: TurnRules): TurnDecision {
  const { step, validator } = target;
  const survey = withoutSkipped(whole, rules);
  const spare: RestartDecision = rules.force
    ? { verdict: "go", reason: "--force" }
    : excuseStarting(decideRestart(validator, survey), validator, survey);
  const hold = findHold(target, survey, rules);
  if (hold?.verdict === "broken") return hold;
  if (spare.verdict === "unknown" && hold) return hold;
  if (spare.verdict !== "go") return spare;
  const before = step.candidate.owner.isOrdered ? findUnreadyPredecessor(validator, whole) : undefined;
  if (before)
    return {
      verdict: "wait",
      reason: `its StatefulSet would not replace it while ${before.name} is not ready`,
    };
  return hold ?? spare;
}

/** The first pod that may go, or else the one whose objection says the most. `targets` must not be empty. */
export function chooseTurn(
  targets: readonly Target[],
  survey: Survey,
  rules: TurnRules,
): Target & TurnDecision {
  const byPod = new Map(targets.map((target) => [target.validator, target]));
  const objections: (Target & TurnDecision)[] = [];
  for (const target of inRestartOrder([...byPod.keys()]).flatMap((one) => byPod.get(one) ?? [])) {
    const turn = { ...target, ...decideTurn(target, survey, rules) };
    if (turn.verdict === "go") return turn;
    objections.push(turn);
  }
  const [first] = (["broken", "unknown", "wait", "never"] as const).flatMap((wanted) =>
    objections.filter(({ verdict }) => verdict === wanted),
  );
  if (!first) throw new Error("no pod is left to restart");
  return first;
}

/**
 * A pod that was removed and not created again, which no survey shows: one of the target's StatefulSet, or of `sets`.
 * A target that is not ready waits for none, since its StatefulSet may be waiting for it.
 */
export function findMissing(
  { step, validator }: Target,
  sets: readonly Workload[],
  { validators }: Survey,
  { skipped }: TurnRules,
): string | undefined {
  if (!isReady(validator.pod) && !isUp(validator)) return undefined;
  const present = new Set(validators.map(({ name }) => name));
  const near = sets.filter(({ spec }) => {
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { labels: spec?.template.metadata?.labels ?? {} },
    };
    return isValidator(pod) && mayShareNetwork(pod, validator.pod);
  });
  const { isOrdered, members = [] } = step.candidate.owner;
  const blocksOwn = isOrdered && !isReady(validator.pod);
  return [...members, ...near.flatMap(membersOf)].find(
    (name) => !present.has(name) && !skipped.has(name) && !(blocksOwn && members.includes(name)),
  );
}
