import { ApiError } from "../../lib/kube/ApiError.ts";
import type { ClusterPod } from "../../lib/kube/KubeObject.ts";
import { hasEnded } from "../../webhook/inject/Pod.ts";
import { describeEviction, type Eviction, replacementsOf } from "../../webhook/provision/survey/Eviction.ts";
import { observeInstallations } from "../cluster/observeInstallations.ts";
import { isInjected } from "../cluster/podContainers.ts";
import { findValidatorObstacle } from "../cluster/podObstacles.ts";
import { CommandError } from "../CommandError.ts";
import type { CoreSurvey, Survey, Validator } from "./CoreSurvey.ts";
import {
  decideRestart,
  isUp,
  neighborsOf,
  type RestartDecision,
  isStalled,
  stalledAfterSeconds,
} from "./decideRestart.ts";
import { decideReturn } from "./decideReturn.ts";
import { observeOwner } from "./observeOwner.ts";
import type { RestartStep } from "./planRollout.ts";
import { findUnreadyPredecessor, inRestartOrder } from "./restartOrder.ts";
import type { RolloutContext } from "./RolloutApi.ts";
import { askAgent } from "./upgradeInPlace.ts";
import { type Check, waitFor } from "./waitFor.ts";

export interface RestartOptions {
  /** Do not ask whether the network can spare a pod. */
  readonly force: boolean;
  /** Delete pods instead of evicting them. */
  readonly disableEviction: boolean;
}

interface RestarterOptions extends RestartOptions {
  readonly survey: CoreSurvey;
  /** Called when a pod was removed, and again when its replacement is back. */
  readonly onProgress: (step: RestartStep, result: "started" | "done", detail: string) => void;
}

/** A pod that was removed. */
interface Removal {
  readonly step: RestartStep;
  readonly eviction: Eviction;
  /** Its Core's public key, if it answered. */
  readonly key: string | undefined;
}

/** Milliseconds for which a Core may not answer, or a budget may forbid an eviction, before the rollout stops. */
const grace = 30_000;

/** The grace period for the Core of a new pod, which may prepare its database before it listens. */
const startGrace = 600_000;

const askAdvice =
  "check Core's HTTP_PORT and the annotation peer-discovery.stellar.org/core-http-port; --force restarts without asking";

const budgetAdvice = "--disable-eviction deletes the pod instead, after the same quorum check";

/** The budget's objection, if that is why the server refused an eviction (pkg/registry/core/pod/storage/eviction.go). */
export function describeBudget(error: unknown): string | undefined {
  if (!(error instanceof ApiError)) return undefined;
  const cause = error.causes?.find(({ reason }) => reason === "DisruptionBudget");
  if (!cause && !/disruption ?budget/i.test(error.message)) return undefined;
  return `a PodDisruptionBudget forbids its eviction (${cause?.message ?? error.message})`;
}

/** Why Kubernetes does not run a validator's containers. */
function describeObstacle({ name, pod }: Validator): string | undefined {
  return findValidatorObstacle(pod)?.detail.replace(`${name}: `, "");
}

/** Restarts pods one at a time, each when its network can spare it. */
export class Restarter {
  readonly #options: RestarterOptions;
  readonly #context: RolloutContext;
  readonly #pending: Set<RestartStep>;
  /** Removals that were requested. A request that got no response may have taken effect. */
  readonly #sent = new Map<RestartStep, Removal>();

  constructor(steps: readonly RestartStep[], options: RestarterOptions, context: RolloutContext) {
    this.#options = options;
    this.#context = context;
    this.#pending = new Set(steps);
  }

  /** @throws CommandError with the reason for stopping */
  async run(): Promise<void> {
    const stalled: Removal[] = [];
    for (const { name } of this.#remaining()) {
      const removal = await waitFor(name, () => this.#removeNext(), this.#context);
      this.#pending.delete(removal.step);
      if (!(await this.#awaitReturn(removal))) stalled.push(removal);
    }
    for (const removal of stalled) await this.#awaitReturn(removal);
  }

  *#remaining(): Generator<RestartStep> {
    for (let [step] = this.#pending; step; [step] = this.#pending) yield step;
  }

  /** The pending steps whose pods still exist, in the order in which to try them. */
  #targets({ validators }: Survey): ReadonlyMap<Validator, RestartStep> {
    return new Map(
      [...this.#pending].flatMap((step) => {
        const found = validators.find(({ pod }) => pod.metadata.uid === step.pod.metadata.uid);
        return found && !hasEnded(found.pod) ? [[found, step] as const] : [];
      }),
    );
  }

  #decide(target: Validator, step: RestartStep, survey: Survey): RestartDecision {
    const before = step.candidate.owner.isOrdered ? findUnreadyPredecessor(target, survey) : undefined;
    const decision = this.#options.force
      ? ({ verdict: "go", reason: "--force" } as const)
      : decideRestart(target, survey);
    if (!before || decision.verdict !== "go") return decision;
    return {
      verdict: "wait",
      reason: `its StatefulSet would not replace it while ${before.name} is not ready`,
    };
  }

  async #removeNext(): Promise<Check<Removal>> {
    const survey = await this.#options.survey.take(this.#context);
    const targets = this.#targets(survey);
    const gone = [...this.#pending].find((step) => ![...targets.values()].includes(step));
    if (gone) return { done: this.#sent.get(gone) ?? this.#removedByOthers(gone) };
    const choices = inRestartOrder([...targets.keys()]).flatMap((target) => {
      const step = targets.get(target);
      return step ? [{ target, step, ...this.#decide(target, step, survey) }] : [];
    });
    const [choice] = (["go", "unknown", "wait", "never"] as const).flatMap((wanted) =>
      choices.filter(({ verdict }) => verdict === wanted),
    );
    if (!choice) throw new Error("no pod is left to restart");
    const { reason, step, target, verdict } = choice;
    const waiting = { pod: step.name, waiting: reason };
    if (verdict === "never")
      throw new CommandError(
        `${step.name} can never be spared: ${reason}; add validators, or use --force to stop the network while it restarts`,
      );
    if (verdict === "unknown") return { ...waiting, giveUp: { grace, advice: askAdvice } };
    return verdict === "wait" ? waiting : this.#remove(target, step, survey, reason);
  }

  /** Another rollout or a person was faster. Its replacement must still come back before the next pod is restarted. */
  #removedByOthers(step: RestartStep): Removal {
    this.#options.onProgress(step, "started", "the pod was removed meanwhile");
    return {
      step,
      key: undefined,
      eviction: describeEviction(step.pod, { bare: [], injected: [], namespaces: new Map() }),
    };
  }

  /** A restart while the webhook is down would give a pod without an agent, or with failurePolicy Fail no pod. */
  async #findWebhookDown({ candidate, getsAgent }: RestartStep): Promise<string | undefined> {
    if (!getsAgent || candidate.installation?.policy) return undefined;
    const found = await observeInstallations(this.#context.api, this.#context.signal);
    const name = candidate.installation?.configuration.metadata.name;
    const releases = found.state === "seen" ? found.value : [];
    const { deployment } = releases.find(({ configuration }) => configuration.metadata.name === name) ?? {};
    const isAvailable = deployment?.state === "seen" && (deployment.value.status?.availableReplicas ?? 0) > 0;
    return isAvailable ? undefined : "the webhook has no available replica, so a new pod would get no agent";
  }

  async #remove(
    target: Validator,
    step: RestartStep,
    survey: Survey,
    reason: string,
  ): Promise<Check<Removal>> {
    const { api, signal } = this.#context;
    const { core, name, pod } = target;
    const webhookDown = await this.#findWebhookDown(step);
    if (webhookDown !== undefined) return { pod: name, waiting: webhookDown };
    const { obstacle } = await observeOwner(pod, this.#context);
    if (obstacle !== undefined) throw new CommandError(`${name}: nothing would replace it: ${obstacle}`);
    if (this.#context.clock.now() - survey.now > 5_000)
      return { pod: name, waiting: "the API server is slow, so the Cores must be asked again" };
    const bare = survey.validators.map((one) => one.pod);
    const eviction = describeEviction(pod, { bare, injected: [], namespaces: new Map() });
    const removal = { step, eviction, key: core.state === "answers" ? core.report.key : undefined };
    const address = { namespace: eviction.namespace, name: eviction.name };
    // A retry would act on an old decision.
    const options = { signal, retryBudget: 0 };
    this.#sent.set(step, removal);
    try {
      if (this.#options.disableEviction)
        await api.delete({ apiVersion: "v1", kind: "Pod", ...address }, { ...options, uid: eviction.uid });
      else await api.evict({ ...address, uid: eviction.uid }, options);
    } catch (error) {
      const budget = describeBudget(error);
      if (budget !== undefined)
        return { pod: name, waiting: budget, giveUp: { grace, advice: budgetAdvice } };
      if (error instanceof ApiError && [404, 409].includes(error.status))
        return { pod: name, waiting: error.message };
      throw error;
    }
    this.#options.onProgress(
      step,
      "started",
      `${this.#options.disableEviction ? "deleted" : "evicted"}: ${reason}`,
    );
    return { done: removal };
  }

  /** Resolves with false if the pod can't come back before more pods of its stopped network are restarted. */
  async #awaitReturn(removal: Removal): Promise<boolean> {
    const { clock } = this.#context;
    const { step } = removal;
    let stillSince: number | undefined;
    const check = async (): Promise<Check<boolean>> => {
      const survey = await this.#options.survey.take(this.#context);
      const found = await this.#findReplacement(removal, survey);
      if (!("done" in found)) return found;
      const { isBack, reason } = decideReturn(found.done, survey, { ...this.#options, key: removal.key });
      if (isBack) {
        this.#options.onProgress(
          step,
          "done",
          `${found.done.name === step.name ? "back" : `back as ${found.done.name}`}: ${reason}`,
        );
        return { done: true };
      }
      stillSince = this.#needsOthers(found.done, survey) ? (stillSince ?? clock.monotonic()) : undefined;
      if (clock.monotonic() - (stillSince ?? Infinity) >= stalledAfterSeconds * 1_000) return { done: false };
      const obstacle = describeObstacle(found.done);
      const giveUp = found.done.core.state === "unknown" && {
        giveUp: { grace: startGrace, advice: askAdvice },
      };
      return { pod: step.name, waiting: obstacle ?? reason, ...giveUp };
    };
    return waitFor(step.name, check, this.#context);
  }

  /** True if the new pod's network is stalled, and another pod of it may be restarted. */
  #needsOthers(validator: Validator, survey: Survey): boolean {
    const neighbors = neighborsOf(validator, survey);
    const network = [validator, ...neighbors];
    if (validator.core.state !== "answers" || network.some(isUp) || !isStalled(network)) return false;
    return [...this.#targets(survey)].some(
      ([target, step]) => neighbors.includes(target) && this.#decide(target, step, survey).verdict === "go",
    );
  }

  /** The new pod, once the old one is gone and the new one's agent answers. */
  async #findReplacement({ eviction, step }: Removal, { validators }: Survey): Promise<Check<Validator>> {
    const pods = validators.map(({ pod }) => pod);
    const wait = (waiting: string): Check<Validator> => ({ pod: step.name, waiting });
    if (pods.some(({ metadata }) => metadata.uid === eviction.uid)) return wait("the old pod is terminating");
    const keepsName = step.pod.metadata.ownerReferences?.some(({ kind }) => kind === "StatefulSet");
    const isIt = (pod: ClusterPod): boolean =>
      !hasEnded(pod) && (!keepsName || pod.metadata.name === eviction.name);
    const [pod] = replacementsOf(eviction, pods)
      .filter(isIt)
      .toSorted((a, b) =>
        (b.metadata.creationTimestamp ?? "").localeCompare(a.metadata.creationTimestamp ?? ""),
      );
    const validator = validators.find((one) => one.pod === pod);
    if (!validator) return wait("its controller has not created a new validator pod yet");
    if (!step.getsAgent) return { done: validator };
    if (!isInjected(validator.pod))
      throw new CommandError(
        `${validator.name}: the new pod has no agent; see why with: kubectl stellar-peers explain ${validator.name}`,
      );
    // Until Core responds, its state is the more useful reason.
    if (validator.core.state === "down" || validator.core.state === "booting") return { done: validator };
    const answer = await askAgent(validator.pod, this.#context);
    if (answer.state === "seen") return { done: validator };
    return wait(describeObstacle(validator) ?? `its agent does not answer yet: ${answer.detail}`);
  }
}
