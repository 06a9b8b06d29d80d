import { labels } from "../../lib/contract/names.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { matchesSelector } from "../../lib/kube/matchesSelector.ts";
import { missingDropPeers } from "../../webhook/inject/changedSettings.ts";
import { planInjection } from "../../webhook/inject/planInjection.ts";
import { hasEnded } from "../../webhook/inject/Pod.ts";
import { withoutUsage } from "../../webhook/inject/resources/findObstacles.ts";
import { deployedSettings } from "../cluster/Installation.ts";
import { agentOf, isInjected } from "../cluster/podContainers.ts";
import { decideUpgrade, type Upgrade } from "./decideUpgrade.ts";
import type { Candidate } from "./observeCandidates.ts";
import { hasValidatorLabels } from "./validatorPods.ts";

interface StepBase {
  /** `namespace/pod`. */
  readonly name: string;
  readonly pod: ClusterPod;
  readonly reason: string;
}

export type UpgradeStep = StepBase & Upgrade & { readonly action: "upgrade" };

export interface RestartStep extends StepBase {
  readonly action: "restart";
  readonly candidate: Candidate;
  /** The new pod must have an agent. */
  readonly getsAgent: boolean;
}

/** `needs-restart`: left alone without `--restart`. `skip`: a rollout can't help it. */
export type Step = UpgradeStep | RestartStep | (StepBase & { readonly action: "needs-restart" | "skip" });

export interface PlanOptions {
  readonly restart: "none" | "needed" | "all";
  /** Restart only pods that were created before this time, in milliseconds since 1970. */
  readonly createdBefore?: number | undefined;
  /** Set if the user named a namespace: then `all` takes its validators even if it is not enabled. */
  readonly namespace?: string | undefined;
}

/** Why this pod's replacement would get no agent; undefined if it would get one. */
function findNoAgent(candidate: Candidate): { readonly reason: string; readonly detail: string } | undefined {
  const { installation, limits, namespaceLabels, owner, pod, serverMinor } = candidate;
  const next = owner.template ?? pod;
  const decision = planInjection(next, {
    settings: deployedSettings(installation),
    server: { minor: serverMinor },
    namespace: { name: pod.metadata.namespace ?? "", labels: namespaceLabels },
    ...(limits && { limits: withoutUsage(limits, pod, serverMinor) }),
  });
  if (decision.action !== "inject" && decision.reason !== "already-injected") return decision;
  const isSelected =
    installation !== undefined &&
    matchesSelector(namespaceLabels, installation.entry.namespaceSelector) &&
    matchesSelector(next.metadata?.labels ?? {}, installation.entry.objectSelector);
  return isSelected ? undefined : { reason: "not-selected", detail: "no release of the chart selects it" };
}

/** Skip reasons that are intentional. */
const intended: ReadonlySet<string> = new Set(["namespace-not-enabled", "pod-disabled", "not-selected"]);

function planPod(candidate: Candidate, options: PlanOptions): Step | undefined {
  const { installation, namespaceLabels, owner, pod } = candidate;
  const base = { name: objectKey(pod), pod };
  const noAgent = findNoAgent(candidate);
  const isInTemplate = owner.template !== undefined && agentOf(owner.template) !== undefined;
  const restart = (reason: string): Step => {
    if (owner.obstacle !== undefined)
      return {
        ...base,
        action: "skip",
        reason: `${reason}, but nothing would replace it: ${owner.obstacle}`,
      };
    if (owner.template && !hasValidatorLabels({ metadata: owner.template.metadata }))
      return {
        ...base,
        action: "skip",
        reason: `${reason}, but its template lacks the label ${labels.nodeType}, so the new pod could not be followed`,
      };
    if (options.restart === "none") return { ...base, action: "needs-restart", reason };
    return { ...base, action: "restart", reason, candidate, getsAgent: isInTemplate || !noAgent };
  };
  const isOld = !(Date.parse(pod.metadata.creationTimestamp ?? "") >= (options.createdBefore ?? Infinity));
  const isOurs = isInjected(pod) || namespaceLabels[labels.injection] === "enabled" || options.namespace;
  if (options.restart === "all" && isOld && isOurs)
    return restart(
      noAgent && !isInTemplate ? `--restart=all; it gets no agent: ${noAgent.detail}` : "--restart=all",
    );
  if (!isInjected(pod)) {
    if (isInTemplate || !noAgent) return restart("it has no agent");
    const reason = `it has no agent, and a new pod would get none: ${noAgent.detail}`;
    return intended.has(noAgent.reason) ? undefined : { ...base, action: "skip", reason };
  }
  if (noAgent && intended.has(noAgent.reason)) return undefined;
  const settings = deployedSettings(installation);
  const decision = decideUpgrade(pod, settings);
  // Only a restart adds a variable. If no restart is requested or possible, the image is still upgraded in place.
  if (decision.action !== "restart" && !isInTemplate && !noAgent && missingDropPeers(pod, settings)) {
    const step = restart("its pod lacks DROP_PEERS, so its agent drops no peer");
    if (step.action === "restart" || decision.action === "none") return step;
  }
  if (decision.action === "none") return undefined;
  if (isInTemplate) {
    const reason = `its agent is outdated, but is part of the pod's template: run "inject" on the manifest again`;
    return { ...base, action: "skip", reason };
  }
  if (decision.action === "upgrade" && pod.status?.phase !== "Pending") return { ...base, ...decision };
  if (decision.action === "upgrade" && pod.status?.containerStatuses?.some(({ state }) => state?.running))
    return { ...base, ...decision };
  if (noAgent)
    return {
      ...base,
      action: "skip",
      reason: `${decision.reason}, but a new pod would get none: ${noAgent.detail}`,
    };
  return restart(
    decision.action === "upgrade" ? "its agent is outdated, and the pod has not started" : decision.reason,
  );
}

const order: readonly Step["action"][] = ["upgrade", "restart", "needs-restart", "skip"];

/**
 * Decides what to do with each pod. Upgrades come first, because they are harmless. Restarts take the oldest pod first,
 * so that a second run of `--restart=all` begins with those that the first did not reach.
 */
export function planRollout(candidates: readonly Candidate[], options: PlanOptions): readonly Step[] {
  const age = ({ action, pod }: Step): string =>
    action === "restart" ? (pod.metadata.creationTimestamp ?? "") : "";
  return candidates
    .filter(({ pod }) => !hasEnded(pod))
    .flatMap((candidate) => planPod(candidate, options) ?? [])
    .toSorted((a, b) => order.indexOf(a.action) - order.indexOf(b.action) || age(a).localeCompare(age(b)));
}
