import { keysOf } from "../../lib/contract/QuorumSet.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { hasCompleted, isValidator } from "../../lib/inject/Pod.ts";
import { mayShareNetwork } from "../../webhook/provision/survey/podHealth.ts";
import { seenItems } from "../cluster/observe.ts";
import { splitNetworks } from "../network/splitNetworks.ts";
import type { AgentReport } from "../status/readAgentReport.ts";
import type { StatusObservation } from "../status/StatusObservation.ts";
import { Margin, type Voter } from "../network/Margin.ts";

/** A pod whose Core is in a quorum set. */
export interface Member extends Voter {
  readonly pod: ClusterPod;
}

/** The validators of this cluster that close the same ledgers. */
export interface DrainNetwork {
  readonly name: string;
  /** Sorted by namespace and name. */
  readonly members: readonly Member[];
  readonly margin: Margin;
  /** Why members may be missing. They would count as outside the cluster and always up, so nothing can be concluded. */
  readonly doubt: string | undefined;
}

type Fleet = Pick<StatusObservation, "agents" | "onlyNamespace" | "pods">;

/** `a, b, c and 2 more`. */
export function listSome(names: readonly string[]): string {
  return names.length > 4 ? `${names.slice(0, 3).join(", ")} and ${names.length - 3} more` : names.join(", ");
}

export function listPods(members: readonly Pick<Member, "pod">[]): string {
  return listSome(members.map(({ pod }) => objectKey(pod)));
}

function reportedPods({ agents, pods }: Fleet) {
  return seenItems(pods)
    .filter((pod) => !hasCompleted(pod))
    .toSorted((a, b) => (objectKey(a) < objectKey(b) ? -1 : 1))
    .map((pod): { readonly pod: ClusterPod; readonly report: AgentReport | undefined } => {
      const answer = agents.get(objectKey(pod));
      return { pod, report: answer?.state === "seen" ? answer.value : undefined };
    });
}

/** The validators whose quorum set no agent reports: Core is down, or the agent is missing, silent or before 0.4.0. */
export function silentValidators(fleet: Fleet): readonly Pick<Member, "pod">[] {
  return reportedPods(fleet).filter(({ pod, report }) => isValidator(pod) && !report?.trust);
}

export function describeSilence(silent: readonly Pick<Member, "pod">[]): string {
  return `no agent reports the quorum set of ${listPods(silent)}`;
}

function findDoubt(
  members: readonly (Member & { readonly report: AgentReport })[],
  { outsiders }: Margin,
  fleet: Fleet,
): string | undefined {
  if (outsiders.size === 0) return undefined;
  const silent = silentValidators(fleet).filter((one) =>
    members.some(({ pod }) => mayShareNetwork(pod, one.pod)),
  );
  if (silent.length > 0) return describeSilence(silent);
  if (fleet.onlyNamespace === undefined) return undefined;
  const hidden = members
    .flatMap(({ report }) => report.peers)
    .filter(
      ({ cluster, namespace }) => cluster === undefined && !["", fleet.onlyNamespace].includes(namespace),
    )
    .find(({ nodeId }) => nodeId === undefined || outsiders.has(nodeId));
  return hidden && `it also has validators in ${hidden.namespace}, so run this without -n`;
}

/** Groups the pods by the quorum sets that their agents report. Leaves out watchers, which no validator needs. Pure. */
export function drainNetworks(fleet: Fleet): readonly DrainNetwork[] {
  const cores = reportedPods(fleet).flatMap(({ pod, report }) => {
    if (!report?.trust) return [];
    const { nodeId: key, quorumSet: set } = report.trust;
    return [{ pod, report, key, set, sets: new Set(keysOf(set)), network: report.coreNetwork ?? "" }];
  });
  return splitNetworks(cores).flatMap((network) => {
    const named = new Set(network.flatMap(({ sets }) => [...sets]));
    const members = network.filter(({ key }) => named.has(key));
    const [first] = members;
    if (!first) return [];
    const margin = new Margin(members);
    const name = first.report.network ?? (first.network || "its network");
    return [{ name, members, margin, doubt: findDoubt(members, margin, fleet) }];
  });
}
