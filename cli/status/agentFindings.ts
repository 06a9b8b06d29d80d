import { annotations, labels } from "../../lib/contract/names.ts";
import { isSnapshotName } from "../../lib/contract/operatorHelpers.ts";
import { maxLedgerAge } from "../../lib/contract/status/AgentStatus.ts";
import { countQuorumSet, isAtRisk } from "../../lib/contract/status/Quorum.ts";
import { agentVariables } from "../../lib/contract/settings/agentVariables.ts";
import { objectKey } from "../../lib/kube/KubeObject.ts";
import { changedSettings } from "../../webhook/inject/changedSettings.ts";
import { isOperatorsHelper } from "../../webhook/provision/survey/unlistedPods.ts";
import { seenItems } from "../cluster/observe.ts";
import { agentVariable } from "../cluster/podContainers.ts";
import { type Finding, notVisible } from "../Finding.ts";
import { formerAgentFindings } from "./formerAgents.ts";
import type { AgentAnswer } from "./observeAgents.ts";
import { describeSource } from "./plainWords.ts";
import type { AgentReport } from "./readAgentReport.ts";
import { isEveryMissingRefused, refusalFindings } from "./refusalFindings.ts";
import type { AgentStatus } from "./Status.ts";
import type { StatusObservation } from "./StatusObservation.ts";

type AnsweringAgent = Extract<AgentStatus, { answers: true }>;

/** In seconds. The kubelet updates mounted files within 60 to 90 seconds. */
const longDifference = 600;

const accessStep =
  "if it is forbidden, run helm upgrade with the same values, which restores the roles; otherwise let the pod reach the API server";

function logsOf(pod: string): string {
  const [namespace = "", name = ""] = pod.split("/");
  return `kubectl logs ${name} -n ${namespace} -c peer-agent`;
}

function silent(pod: string, detail: string): Finding {
  const [namespace = "", name = ""] = pod.split("/");
  return {
    severity: "warning",
    code: "agent-unreachable",
    detail: `${pod}: ${detail}`,
    pod,
    action: `kubectl describe pod ${name} -n ${namespace}`,
  };
}

function failed(pod: string, detail: string): Finding {
  return {
    severity: "problem",
    code: "agent-not-running",
    detail: `${pod}: its container runs, but the agent has stopped: ${detail}`,
    pod,
    action: logsOf(pod),
  };
}

/** Findings about which peers an agent uses and where it gets them. */
function viewFindings(
  { failures = [], pod, view }: AnsweringAgent,
  listHashes: readonly string[],
): readonly Finding[] {
  const errors = failures.join("; ");
  if (!view)
    return errors === ""
      ? []
      : [
          {
            severity: "warning",
            code: "agent-cut-off",
            detail: `${pod}: ${errors}`,
            pod,
            action: accessStep,
          },
        ];
  const { source, reason, hash, addressHash = hash, differs } = view;
  const findings: Finding[] = [];
  const warn = (code: Finding["code"], detail: string, action = logsOf(pod)): void =>
    void findings.push({ severity: "warning", code, detail: `${pod}: ${detail}`, pod, action });
  if (source !== "picture")
    warn(
      "agent-cut-off",
      `its peers come from the ${describeSource(source)}: ${reason}${errors && `: ${errors}`}`,
      errors ? accessStep : undefined,
    );
  const [listHash] = listHashes;
  if (listHash !== undefined && !listHashes.includes(hash) && !listHashes.includes(addressHash)) {
    const detail = `the hash of its validators is ${hash.slice(0, 12)}, but the list's hash is ${listHash.slice(0, 12)}`;
    warn("agent-differs", detail, `try again in a few seconds; if this persists: ${logsOf(pod)}`);
  }
  if (differs && differs.seconds > longDifference)
    warn(
      "mounted-list-differs",
      `for ${Math.round(differs.seconds / 60)} minutes, in ${differs.count} entries`,
    );
  return findings;
}

/** The usual cause, if the reason has one. */
function healthStep(pod: string, reason: string): string {
  if (reason === "unreachable")
    return `if Core runs, tell the agent its HTTP_PORT: by a container port named core, the annotation ${annotations.coreHttpPort} or the chart's agent.coreHttpPort; ${logsOf(pod)}`;
  if (reason === "network-mismatch" || reason === "network-ambiguous")
    return `correct Core's NETWORK_PASSPHRASE, the network of its StellarNode, or the label ${labels.network}: kubectl get services,pods -n ${pod.split("/")[0]} -L ${labels.network}`;
  return logsOf(pod);
}

function connectStep(pod: string, onlyReports: boolean, report: AgentReport): string {
  if (isEveryMissingRefused(report))
    return "these peers answer but are refused; another finding for this pod says why";
  if (onlyReports)
    return `its agent only reports: set the annotation ${annotations.reload}, or the chart's agent.reload, to auto, then run kubectl stellar-peers rollout --restart`;
  return `check that these Cores run, that NetworkPolicies admit them, and that the port is their PEER_PORT (a port named core-peer, the annotation ${annotations.corePeerPort} or the chart's agent.corePeerPort): ${logsOf(pod)}`;
}

function coreFindings(
  { pod, core, connected, planned, missing }: AnsweringAgent,
  onlyReports: boolean,
  report: AgentReport,
): readonly Finding[] {
  const findings: Finding[] = [];
  // The only validator of its network closes ledgers without any peer.
  const isClosing = (core.ledgerAgeSeconds ?? Infinity) < maxLedgerAge;
  const isAlone = core.reason === "isolated" && planned === 0 && isClosing;
  if (core.verdict !== "healthy" && !isAlone)
    findings.push({
      severity: "warning",
      code: "core-not-healthy",
      detail: [pod, core.reason || "not checked yet", core.detail].filter((part) => part !== "").join(": "),
      pod,
      action: healthStep(pod, core.reason),
    });
  if (connected < planned)
    findings.push({
      severity: "warning",
      code: "peers-unconnected",
      detail: `${pod}: ${connected} of ${planned} planned peers are connected; missing: ${missing.slice(0, 5).join(", ")}`,
      pod,
      action: connectStep(pod, onlyReports, report),
    });
  return findings;
}

function quorumFindings({ pod, core, quorum }: AnsweringAgent): readonly Finding[] {
  if (!quorum || core.verdict !== "healthy" || !isAtRisk(quorum)) return [];
  const code = "quorum-at-risk";
  const { agree = 0 } = quorum;
  const size = countQuorumSet(quorum);
  if (agree === size) {
    const detail = `${pod}: all ${size} validators of its quorum set agree, and it needs each of them`;
    return [{ severity: "note", code, detail, pod }];
  }
  const [namespace = "", name = ""] = pod.split("/");
  const detail = `${pod}: ${agree} of ${size} validators of its quorum set agree`;
  const action = `Core's /quorum names the others: kubectl port-forward ${name} -n ${namespace} 11626`;
  return [{ severity: "warning", code, detail, pod, action }];
}

function ofOne(
  agent: AgentStatus,
  listHashes: readonly string[],
  onlyReports: boolean,
  answer: AgentAnswer | undefined,
): readonly Finding[] {
  if (answer?.state === "unreachable" && answer.hasFailed) return [failed(agent.pod, answer.detail)];
  if (!agent.answers) return [silent(agent.pod, agent.detail)];
  if (answer?.state !== "seen") return [];
  return [
    ...formerAgentFindings(agent.pod, agent),
    ...viewFindings(agent, listHashes),
    ...refusalFindings(agent.pod, answer.value),
    ...coreFindings(agent, onlyReports, answer.value),
    ...quorumFindings(agent),
  ];
}

function mismatchFindings({ agents }: StatusObservation): readonly Finding[] {
  const [first, ...others] = [...agents].flatMap(([pod, answer]) =>
    answer.state === "seen" && answer.mismatch !== undefined ? [`${pod}: ${answer.mismatch}`] : [],
  );
  if (first === undefined) return [];
  const detail = others.length === 0 ? first : `${first} (and ${others.length} more)`;
  const action = "use the command line of the agents' version";
  return [{ severity: "note", code: "agent-status-invalid", detail, action }];
}

function forbiddenFindings({ agents }: StatusObservation): readonly Finding[] {
  const forbidden = [...agents].filter(([, { state }]) => state === "forbidden");
  const [first] = forbidden;
  if (first?.[1].state !== "forbidden") return [];
  return [notVisible(`the agents of ${forbidden.length} pods, such as ${first[0]}`, first[1].detail)];
}

const { discoveryNamespaces, discoverySelector, discoverySource, staticPeers } = agentVariables;

/** The variables that decide what an agent would publish. */
const listVariables: ReadonlySet<string> = new Set(
  [discoveryNamespaces, discoverySelector, discoverySource, staticPeers].map(({ variable }) => variable),
);

/** Pods that would publish a different list than a new pod, because of their outdated settings. */
function withOutdatedDiscovery({ pods, settings }: StatusObservation): ReadonlySet<string> {
  const outdated = seenItems(pods).filter((pod) =>
    changedSettings(pod, settings).some(({ variable }) => listVariables.has(variable)),
  );
  return new Set(outdated.map(objectKey));
}

/**
 * Findings from the agents' reports. All agents that the user is not allowed to query share one finding. Agents in the
 * namespaces `others` use a different list. If the leader has outdated settings, an agent with the current ones is right
 * to differ from the list: `agent-outdated` names the leader.
 */
export function agentFindings(
  observation: StatusObservation,
  statuses: readonly AgentStatus[],
  listHashes: readonly string[],
  others: ReadonlySet<string>,
): readonly Finding[] {
  const { lease } = observation;
  const holder = lease.state === "seen" ? (lease.value.spec?.holderIdentity ?? "") : "";
  const outdated = withOutdatedDiscovery(observation);
  const isLeaderOutdated = [...outdated].some((pod) => holder.startsWith(`${pod}/`));
  const hashFor = (pod: string) =>
    others.has(pod.split("/")[0] ?? "") || (isLeaderOutdated && !outdated.has(pod)) ? [] : listHashes;
  const reporting = new Set(
    seenItems(observation.pods)
      .filter((pod) => agentVariable(pod, agentVariables.reload.variable) === "off")
      .map(objectKey),
  );
  const withoutCore = new Set(
    seenItems(observation.pods)
      .filter((pod) => isOperatorsHelper(pod) && isSnapshotName(pod.metadata.name ?? ""))
      .map(objectKey),
  );
  const asked = statuses.filter(
    ({ pod }) => observation.agents.get(pod)?.state !== "forbidden" && !withoutCore.has(pod),
  );
  return [
    ...forbiddenFindings(observation),
    ...mismatchFindings(observation),
    ...asked.flatMap((agent) =>
      ofOne(agent, hashFor(agent.pod), reporting.has(agent.pod), observation.agents.get(agent.pod)),
    ),
  ];
}
