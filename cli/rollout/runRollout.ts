import { names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { deployedSettings } from "../cluster/Installation.ts";
import { agentOf, statusOf } from "../cluster/podContainers.ts";
import { CommandError } from "../CommandError.ts";
import { checkRights } from "./checkRights.ts";
import { CoreSurvey, type Survey } from "./CoreSurvey.ts";
import { decideRestart } from "./decideRestart.ts";
import { type Candidate, observeCandidates } from "./observeCandidates.ts";
import { type PlanOptions, planRollout, type RestartStep, type Step } from "./planRollout.ts";
import { describeBudget, Restarter, type RestartOptions } from "./Restarter.ts";
import { inRestartOrder } from "./restartOrder.ts";
import type { RolloutContext } from "./RolloutApi.ts";
import { countPods, type PodReport, renderPlan, type RolloutReport } from "./RolloutReport.ts";
import { upgradeInPlace } from "./upgradeInPlace.ts";
import type { PodScope } from "./validatorPods.ts";
import { withRolloutLease } from "./withRolloutLease.ts";

export interface RolloutOptions extends PlanOptions, PodScope, RestartOptions {
  readonly dryRun: boolean;
  /** Shown to other rollouts as the holder of the Lease. */
  readonly user: string;
  /** Prints text that is not about a single pod. */
  readonly print: (text: string) => void;
  readonly confirm: (question: string) => Promise<boolean>;
}

/** Validators in every namespace may depend on a pod, so all are asked if the user may list them. */
async function openSurvey(
  restarts: readonly RestartStep[],
  candidates: readonly Candidate[],
  { namespace, print }: RolloutOptions,
  { api, signal }: RolloutContext,
): Promise<CoreSurvey> {
  const seesAll =
    namespace === undefined || (await api.may({ verb: "list", group: "", resource: "pods" }, { signal }));
  if (!seesAll)
    print(`You may list pods only in ${namespace}, so validators elsewhere count as outside the cluster.`);
  const ports = ({ metadata }: ClusterPod) => {
    const beside = candidates.find(({ pod }) => pod.metadata.namespace === metadata.namespace);
    return deployedSettings((beside ?? candidates[0])?.installation);
  };
  return new CoreSurvey({
    namespace: seesAll ? undefined : namespace,
    targets: restarts.map(({ pod }) => pod),
    ports,
  });
}

/** Whether the pod could be restarted now, and why. */
async function describeOutlook(
  { pod }: RestartStep,
  survey: Survey,
  { disableEviction }: RolloutOptions,
  { api, signal }: RolloutContext,
): Promise<string> {
  const { namespace = "", name = "", uid } = pod.metadata;
  const target = survey.validators.find((one) => one.pod.metadata.uid === uid);
  if (!target) return "now: the pod is gone";
  const heardSince = new Map([...survey.heardSince.keys()].map((network) => [network, 0]));
  const { reason, verdict } = decideRestart(target, { ...survey, heardSince });
  const outlook = `${{ go: "now", wait: "not now", never: "never", unknown: "unknown" }[verdict]}: ${reason}`;
  const options = { signal, dryRun: true, retryBudget: 0 };
  const budget = disableEviction
    ? undefined
    : await api.evict({ namespace, name }, options).catch(describeBudget);
  return budget ? `${outlook}; ${budget}: see --disable-eviction` : outlook;
}

/** Refuses an image that already fails in another pod, as it may after a killed rollout. */
function refuseFailingImage(image: string, candidates: readonly Candidate[]): void {
  for (const { pod } of candidates) {
    const reason = statusOf(pod, names.container)?.state?.waiting?.reason;
    if (agentOf(pod)?.image !== image || reason === undefined || /Creating|Initializing/.test(reason))
      continue;
    throw new CommandError(
      `${objectKey(pod)} already has the image ${image}, and its agent does not run (${reason}); correct the chart's agent.image, or see: kubectl stellar-peers explain ${objectKey(pod)}`,
    );
  }
}

/** Rethrows an error that is a bug. */
function describeStop(error: unknown, signal: AbortSignal): string {
  if (error instanceof CommandError) return error.message;
  if (error instanceof ApiError) return `the API server: ${error.message}`;
  if (signal.aborted) return "interrupted";
  throw error;
}

/** How to continue `--restart=all`. Creation times come from the server's clock, in whole seconds. */
function describeResumption(restarts: readonly RestartStep[]): string {
  const newest = Math.max(...restarts.map(({ pod }) => Date.parse(pod.metadata.creationTimestamp ?? "")));
  const time = new Date(newest + 1_000).toISOString().replace(".000", "");
  return `To go on without restarting a pod twice, add --created-before=${time}`;
}

/**
 * Plans a rollout, asks, and carries it out. It keeps no state: the pods say what is left to do.
 * @throws CommandError or ApiError only before anything is changed; later failures are in the report
 */
export async function runRollout(options: RolloutOptions, context: RolloutContext): Promise<RolloutReport> {
  const { candidates, installations } = await observeCandidates(context, options);
  const steps = planRollout(candidates, options);
  const upgrades = steps.filter((step) => step.action === "upgrade");
  const restarts = steps.filter((step) => step.action === "restart");
  const survey = restarts.length > 0 ? await openSurvey(restarts, candidates, options, context) : undefined;
  const first = await survey?.take(context);
  // Every rollout in the cluster must choose the same Lease, whichever release serves its pods.
  const [leaseNamespace = ""] = installations.map((one) => deployedSettings(one).peersNamespace).toSorted();
  const asked = first?.validators.map(({ pod }) => pod.metadata.namespace ?? "") ?? [];
  const turns = inRestartOrder(
    restarts.flatMap(({ name }) => first?.validators.find((one) => one.name === name) ?? []),
  );
  const turnOf = ({ name }: Step): number => turns.findIndex((one) => one.name === name);
  const left = steps.filter(({ action }) => action !== "upgrade" && action !== "restart");
  const pods = new Map<Step, PodReport>();
  for (const step of [...upgrades, ...restarts.toSorted((a, b) => turnOf(a) - turnOf(b)), ...left]) {
    const { action, name, reason } = step;
    const outlook = step.action === "restart" &&
      first && { outlook: await describeOutlook(step, first, options, context) };
    pods.set(step, {
      pod: name,
      action,
      reason,
      ...outlook,
      result: left.includes(step) ? "left" : "planned",
    });
  }
  const report = (result: RolloutReport["result"]): RolloutReport => ({
    result,
    validators: candidates.length,
    pods: [...pods.values()],
  });
  const note = (step: Step, result: PodReport["result"], detail: string): void => {
    const known = pods.get(step);
    if (known) pods.set(step, { ...known, result, detail });
    if (result !== "failed") context.say(step.name, detail);
  };
  if (steps.length > 0) options.print(`${renderPlan([...pods.values()])}\n`);
  await checkRights(steps, { ...options, leaseNamespace, asked: options.force ? [] : asked }, context);
  for (const { image, pod } of upgrades)
    if (agentOf(pod)?.image !== image) refuseFailingImage(image, candidates);
  if (options.dryRun) return report("planned");
  if (upgrades.length + restarts.length === 0) return report("done");
  const how = options.force ? ", WITHOUT asking whether the network can spare them" : "";
  const question = `Upgrade ${countPods(upgrades.length)} in place and restart ${countPods(restarts.length)}${how}?`;
  if (!(await options.confirm(question))) return report("declined");
  try {
    for (const step of upgrades) {
      const detail = await upgradeInPlace(step, context).catch((error: unknown) => {
        note(step, "failed", error instanceof Error ? error.message : String(error));
        throw error;
      });
      note(step, "done", detail);
    }
    if (survey)
      await withRolloutLease({ namespace: leaseNamespace, user: options.user }, context, (held) =>
        new Restarter(restarts, { ...options, survey, onProgress: note }, held).run(),
      );
    return report("done");
  } catch (error) {
    const hasBegun =
      options.restart === "all" && restarts.some((step) => pods.get(step)?.result !== "planned");
    const reason = [describeStop(error, context.signal), ...(hasBegun ? [describeResumption(restarts)] : [])];
    return { ...report("stopped"), reason: reason.join(". ") };
  }
}
