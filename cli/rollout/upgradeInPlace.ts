import { annotations, names } from "../../lib/contract/names.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { observe } from "../cluster/observe.ts";
import { agentOf, statusOf } from "../cluster/podContainers.ts";
import { CommandError } from "../CommandError.ts";
import { type AgentAnswer, observeAgents } from "../status/observeAgents.ts";
import { describeCore } from "../status/plainWords.ts";
import type { AgentReport } from "../status/readAgentReport.ts";
import { findAgentFailure, findRegression } from "./checkAgent.ts";
import type { UpgradeStep } from "./planRollout.ts";
import type { RolloutContext } from "./RolloutApi.ts";
import { type Check, waitFor } from "./waitFor.ts";

/** Milliseconds for the kubelet to pull an image and for the agent to become as healthy as the old one. */
const startTimeout = 300_000;

/** Milliseconds for the old agent to run again. */
const rollbackTimeout = 60_000;

const fieldManager = "kubectl-stellar-peers";

function referenceTo({ metadata: { namespace = "", name = "" } }: ClusterPod) {
  return { apiVersion: "v1", kind: "Pod", namespace, name };
}

/** The pod as it is now; undefined if it is gone or replaced. */
async function reread(pod: ClusterPod, { api, signal }: RolloutContext): Promise<ClusterPod | undefined> {
  const found = await observe(api.get<ClusterPod>(referenceTo(pod), { signal }));
  if (found.state === "unknown") throw new CommandError(found.detail);
  const now = found.state === "seen" ? found.value : undefined;
  return now?.metadata.uid === pod.metadata.uid && !now?.metadata.deletionTimestamp ? now : undefined;
}

/** Asks a pod's agent for its status. */
export async function askAgent(pod: ClusterPod, { api, signal }: RolloutContext): Promise<AgentAnswer> {
  const answer = (await observeAgents(api, [pod], signal)).get(objectKey(pod));
  return answer ?? { state: "unreachable", detail: "the pod has no agent" };
}

/** Patches this pod, and never a replacement with the same name. */
function patchPod(pod: ClusterPod, change: object, { api, signal }: RolloutContext): Promise<ClusterPod> {
  const body = [{ op: "test", path: "/metadata/uid", value: pod.metadata.uid }, change];
  return api.patch<ClusterPod>(referenceTo(pod), { type: "json", body }, { signal, fieldManager });
}

function setImage(pod: ClusterPod, value: string, context: RolloutContext): Promise<ClusterPod> {
  const isAgent = ({ name }: { readonly name: string }): boolean => name === names.container;
  const list = pod.spec?.containers.some(isAgent) ? "containers" : "initContainers";
  const path = `/spec/${list}/${pod.spec?.[list]?.findIndex(isAgent)}/image`;
  return patchPod(pod, { op: "replace", path, value }, context);
}

function setVersion(pod: ClusterPod, version: string, context: RolloutContext): Promise<ClusterPod> {
  const { injectedVersion } = annotations;
  const change = pod.metadata.annotations
    ? { op: "add", path: `/metadata/annotations/${injectedVersion.replace("/", "~1")}`, value: version }
    : { op: "add", path: "/metadata/annotations", value: { [injectedVersion]: version } };
  return patchPod(pod, change, context);
}

/** `before`: the pod at the moment of the change. `old`: the old agent's report. */
async function checkNewAgent(
  before: ClusterPod,
  old: AgentAnswer,
  context: RolloutContext,
): Promise<Check<AgentReport>> {
  const name = objectKey(before);
  const pod = await reread(before, context);
  if (!pod) throw new CommandError(`${name}: the pod was deleted during its upgrade`);
  const [was, is] = [statusOf(before, names.container), statusOf(pod, names.container)];
  const failure = findAgentFailure(was, is);
  if (failure !== undefined) throw new CommandError(`${name}: ${failure}`);
  if (!is?.state?.running || is.containerID === was?.containerID)
    return { pod: name, waiting: "the kubelet starts the new agent" };
  const answer = await askAgent(pod, context);
  if (answer.state !== "seen")
    return { pod: name, waiting: `the new agent does not answer: ${answer.detail}` };
  const regression = old.state === "seen" ? findRegression(old.value, answer.value) : undefined;
  if (regression !== undefined) return { pod: name, waiting: regression };
  return { done: answer.value };
}

/** Restores the old image, even after Ctrl-C, and describes the result. Never rejects. */
async function rollBack(pod: ClusterPod, image: string, interrupted: RolloutContext): Promise<string> {
  const context = { ...interrupted, signal: new AbortController().signal, timeout: rollbackTimeout };
  const name = objectKey(pod);
  context.say(name, `putting ${image} back`);
  const containerOf = (one: ClusterPod): string | undefined => statusOf(one, names.container)?.containerID;
  let failed: string | undefined;
  try {
    if (!(await reread(pod, context))) return "there is nothing to put back";
    const current = containerOf(await setImage(pod, image, context));
    if (current !== containerOf(pod)) failed = current;
  } catch (error) {
    const command = `kubectl -n ${pod.metadata.namespace} set image pod/${pod.metadata.name} ${names.container}=${image}`;
    return `the old image could NOT be put back (${error instanceof Error ? error.message : String(error)}), so run: ${command}`;
  }
  if (interrupted.signal.aborted) return "the old image is back";
  const check = async (): Promise<Check<string>> => {
    const now = await reread(pod, context);
    const isBack =
      now &&
      containerOf(now) !== failed &&
      statusOf(now, names.container)?.state?.running &&
      (await askAgent(now, context)).state === "seen";
    return isBack
      ? { done: "the old image is back, and its agent answers" }
      : { pod: name, waiting: "the kubelet starts the old agent" };
  };
  return waitFor(name, check, context).catch(
    () => "the old image is back, but its agent does not answer yet",
  );
}

/**
 * Changes the image of a pod's agent, which restarts that container alone, and waits until the new agent is as healthy
 * as the old one. Only then does it mark the pod as upgraded. Resolves with a line for the user.
 * @throws CommandError after it has restored the old image
 */
export async function upgradeInPlace(step: UpgradeStep, context: RolloutContext): Promise<string> {
  const { image, name, version } = step;
  const pod = await reread(step.pod, context);
  if (!pod) return "the pod was replaced meanwhile";
  const former = agentOf(pod)?.image ?? "";
  if (former === image) {
    await setVersion(pod, version, context);
    return `keeps ${image}`;
  }
  const old = await askAgent(pod, context);
  context.say(name, `changing the agent's image to ${image}`);
  let report: AgentReport;
  try {
    const before = await setImage(pod, image, context);
    const timeout = context.timeout === Infinity ? startTimeout : context.timeout;
    report = await waitFor(name, () => checkNewAgent(before, old, context), { ...context, timeout });
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const known = error instanceof CommandError ? message : `${name}: ${message}`;
    const why = context.signal.aborted ? `${name}: interrupted` : known;
    throw new CommandError(`${why}; ${await rollBack(pod, former, context)}`, { cause: error });
  }
  // The chart does not know the webhook's version if the values set its image. The webhook and the agent share a
  // version.
  await setVersion(pod, version === "unknown" ? report.version : version, context);
  return `upgraded in place: agent ${report.version} answers, Core is ${describeCore(report.core)}`;
}
