import { exitCodes } from "../lib/runtime/exitCodes.ts";
import { cautionCodes } from "../webhook/inject/cautions.ts";
import { skipReasons } from "../webhook/inject/InjectionDecision.ts";

/** Every finding that `explain` and `status` can report, including the webhook's skip reasons. */
export const findingCodes = {
  ...skipReasons,
  "image-not-pulled": "an image can't be pulled",
  "pod-unschedulable": "no node takes a pod",
  ...cautionCodes,
  "webhook-missing": "this project's webhook configuration is missing",
  "ca-bundle-empty": "the API server has no CA to verify the webhook",
  "webhook-not-running": "the webhook's Deployment does not exist",
  "webhook-not-ready": "no replica of the webhook is ready",
  "webhook-degraded": "replicas of the webhook are missing",
  "provisioning-fails": "the webhook can't read or write something that agents need",
  "policy-not-bound": "the injection policy has no binding",
  "policy-parameter-missing": "the injection policy's ConfigMap does not exist",
  "policy-type-warning": "the API server warns about the injection policy's expressions",
  "namespace-missing": "its namespace does not exist",
  "namespace-not-selected": "its namespace lacks a label that the webhook configuration requires",
  "pod-not-selected": "it lacks a label that the webhook configuration requires",
  "several-installations": "more than one release of the chart is in the cluster",
  "created-before-label": "it is older than its namespace's label",
  "created-before-webhook": "it is older than the webhook's configuration or the injection policy",
  "webhook-was-away": "the webhook did not answer when it was created",
  "policy-was-inactive": "the injection policy was not in effect when it was created",
  "injection-ended": "it has an agent, but would not get one if recreated",
  "agent-outdated": "new pods get a different agent version, image or settings",
  "drop-peers-unset": "a pod of an earlier release drops no peer until it restarts",
  "agent-blocked": "an agent of an earlier release ignores listed peers",
  "pod-ipv6-only": "it has no IPv4 address, so it can't be listed",
  "agent-not-running": "its agent is not running",
  "agent-unreachable": "an agent's status can't be read",
  "agent-status-invalid": "an agent's status does not match the schema, so its row may be incomplete",
  "agent-cut-off": "an agent can't reach the API server",
  "agent-differs": "an agent's validators differ from the published list",
  "mounted-list-differs": "a mounted list has differed for ten minutes from what its agent sees",
  "core-not-healthy": "a Core is not healthy",
  "peers-unconnected": "a Core is not connected to all planned peers",
  "outbound-slots-full": "a Core refuses a validator because its outbound slots are full",
  "drop-did-not-help": "an agent dropped peers to make room, and the validator is still not connected",
  "preferred-peers-only": "a Core accepts only peers that it prefers",
  "peer-refuses": "a validator answers, but its Core refuses the connection",
  "dead-connection": "a dead connection to a validator's former pod keeps its new one out",
  "quorum-at-risk": "one more failure would stop a Core",
  "not-visible": "something can't be read",
  "list-missing": "no list of validators is published",
  "list-invalid": "the published list can't be used",
  "list-edited": "the published list was modified after publication",
  "leader-missing": "no agent is elected",
  "leader-silent": "the elected agent has not renewed its Lease in time",
  "validator-not-listed": "a validator is not in the list",
  "validator-not-labeled": "a pod looks like Core, but is not labeled as a validator",
  "no-peers-planned": "a Core is given no peer, although its network has other validators",
  "node-id-shared": "several pods have one node id",
  "peers-share-address": "a Core sees several peers at one address, as behind a mesh proxy",
  "copy-missing": "a namespace has no copy of the list",
  "copy-behind": "a namespace's copy of the list is out of sync",
  "link-truncated": "a linked cluster has more validators than a link carries",
  "link-failing": "the link to another cluster has a problem",
  "server-too-old": "the API server is older than the chart supports",
  "install-forbidden": "you lack permission to create some chart resources",
  "installed-already": "a release of the chart is already installed",
  "agent-refused": "the API server refuses a pod because of its agent",
  "pod-refused": "the API server refuses a pod even without an agent",
  "dry-run-skipped": "the API server could not be asked whether it admits a pod",
  "egress-limited": "a NetworkPolicy may keep agents from the API server",
  "pod-not-injected": "a pod in an enabled namespace has no agent",
} as const;

export type FindingCode = keyof typeof findingCodes;

/** An observation about a cluster, and what to do about it. */
export interface Finding {
  /** `unknown`: the object could not be read. `note`: for information only, nothing is wrong. */
  readonly severity: "problem" | "warning" | "unknown" | "note";
  readonly code: FindingCode;
  /** What was found, and where. */
  readonly detail: string;
  /** `NAMESPACE/POD`, if the finding is about one pod's agent. */
  readonly pod?: string;
  /** A sentence or a command; absent when there is nothing to do. */
  readonly action?: string;
}

const order = ["problem", "warning", "unknown", "note"];

/** Sorts by severity, problems first, and otherwise keeps the order. */
export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => order.indexOf(a.severity) - order.indexOf(b.severity));
}

/** A finding for something that the user is not allowed to read. */
export function notVisible(what: string, detail: string): Finding {
  return {
    severity: "unknown",
    code: "not-visible",
    detail: `${what}: ${detail}`,
    action:
      "ask for the chart's ClusterRole whose name ends in -viewer; cli.enabled=true grants it to the webhook's pod",
  };
}

/** The verdict is `well` only if everything could be read. */
export type Verdict = "well" | "wrong" | "unknown";

export function judge(findings: readonly Finding[]): Verdict {
  const severities = new Set(findings.map(({ severity }) => severity));
  if (severities.has("problem") || severities.has("warning")) return "wrong";
  return severities.has("unknown") ? "unknown" : "well";
}

/** The exit code for each verdict. */
export const verdictCodes: Readonly<Record<Verdict, number>> = {
  well: exitCodes.ended,
  wrong: exitCodes.failed,
  unknown: exitCodes.unknown,
};

const apartCodes: ReadonlySet<FindingCode> = new Set([
  "validator-not-listed",
  "no-peers-planned",
  "node-id-shared",
  "peers-share-address",
]);

/** Whether a finding says that a pod is apart from its network, however healthy its Core looks. */
export function isApart({ code, severity }: Finding): boolean {
  return severity === "problem" && apartCodes.has(code);
}
