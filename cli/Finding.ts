import { exitCodes } from "../lib/runtime/exitCodes.ts";
import { skipReasons } from "../webhook/inject/InjectionDecision.ts";

/** The closed list of what `explain` and `status` find, with the webhook's own reasons among it. */
export const findingCodes = {
  ...skipReasons,
  "webhook-missing": "no webhook configuration of this project is in the cluster",
  "ca-bundle-empty": "the API server has no certificate to trust the webhook by",
  "webhook-not-running": "the webhook's Deployment is not there",
  "webhook-not-ready": "no replica of the webhook is ready",
  "webhook-degraded": "replicas of the webhook are missing",
  "policy-not-bound": "the injection policy has no binding",
  "policy-parameter-missing": "the injection policy's ConfigMap does not exist",
  "policy-type-warning": "the API server warns of the injection policy's expressions",
  "namespace-missing": "its namespace does not exist",
  "namespace-not-selected": "its namespace lacks a label that the webhook configuration asks for",
  "pod-not-selected": "it lacks a label that the webhook configuration asks for",
  "several-installations": "more than one release of the chart is in the cluster",
  "created-before-label": "it is older than its namespace's label",
  "created-before-webhook": "it is older than the webhook's configuration or the injection policy",
  "webhook-was-away": "the webhook did not answer when it was created",
  "policy-was-inactive": "the injection policy was not in effect when it was created",
  "injection-ended": "it has an agent, and would get none if it were created now",
  "agent-outdated": "its agent is of another version or image than pods made now get",
  "pod-ipv6-only": "it has no IPv4 address, so it can't be listed",
  "agent-not-running": "its agent does not run",
  "agent-unreachable": "an agent can't be asked for its state",
  "agent-status-invalid": "an agent's status does not match the schema, so its row may be incomplete",
  "agent-differs": "an agent goes by other validators than the published list has",
  "agent-cut-off": "an agent does not see the API",
  "mounted-list-differs": "a mounted list has differed for ten minutes from what its agent sees",
  "core-not-healthy": "a Core does not pass the health gate",
  "peers-unconnected": "a Core is not connected with all planned peers",
  "quorum-at-risk": "one more failure would stop a Core",
  "not-visible": "something may not be read",
  "list-missing": "no list of validators is published",
  "list-invalid": "the published list can't be used",
  "list-edited": "the published list is not what its writer wrote",
  "leader-missing": "no agent is elected",
  "leader-silent": "the elected agent has not renewed its Lease in time",
  "validator-not-listed": "a validator is not in the list",
  "copy-missing": "a namespace has no copy of the list",
  "copy-behind": "a namespace's copy of the list is not the list",
  "link-failing": "a linked cluster is not followed",
  "server-too-old": "the API server is older than the chart supports",
  "install-forbidden": "you may not create all that the chart consists of",
  "installed-already": "a release of the chart is in the cluster already",
  "agent-refused": "the API server refuses a pod because of its agent",
  "egress-limited": "a NetworkPolicy may keep agents from the API server",
  "pod-not-injected": "a pod of an enabled namespace has no agent",
} as const;

export type FindingCode = keyof typeof findingCodes;

/** Something to say about a cluster, and what to do about it. */
export interface Finding {
  /** `unknown`: it could not be read, so nothing is known of it. `note`: good to know, nothing is wrong. */
  readonly severity: "problem" | "warning" | "unknown" | "note";
  readonly code: FindingCode;
  /** What was found, where. */
  readonly detail: string;
  /** `NAMESPACE/POD`, where it is about the agent of one pod. */
  readonly pod?: string;
  /** A sentence or a command; absent when there is nothing to do. */
  readonly action?: string;
}

const order = ["problem", "warning", "unknown", "note"];

/** Problems first; in the given order otherwise. */
export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => order.indexOf(a.severity) - order.indexOf(b.severity));
}

/** Something that the user may not read. */
export function notVisible(what: string, detail: string): Finding {
  return {
    severity: "unknown",
    code: "not-visible",
    detail: `${what}: ${detail}`,
    action:
      "ask for the chart's ClusterRole whose name ends in -viewer; cli.enabled=true grants it to the webhook's pod",
  };
}

/** `well` is said only of what could be read completely. */
export type Verdict = "well" | "wrong" | "unknown";

export function judge(findings: readonly Finding[]): Verdict {
  const severities = new Set(findings.map(({ severity }) => severity));
  if (severities.has("problem") || severities.has("warning")) return "wrong";
  return severities.has("unknown") ? "unknown" : "well";
}

/** The exit code that tells a program the verdict. */
export const verdictCodes: Readonly<Record<Verdict, number>> = {
  well: exitCodes.ended,
  wrong: exitCodes.failed,
  unknown: exitCodes.unknown,
};
