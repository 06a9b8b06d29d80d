import { type FindingCode, findingCodes } from "./findingCodes.ts";

/** An observation about a cluster, and what to do about it. */
export interface Finding {
  /** `unknown`: the object could not be read. `note`: for information only, nothing is wrong. */
  readonly severity: "problem" | "warning" | "unknown" | "note";
  readonly code: FindingCode;
  /** What was found, and where. */
  readonly detail: string;
  /** `NAMESPACE/POD`, if the finding is about one pod's agent. */
  readonly pod?: string;
  /** Other pods that suffer from it, and have no finding of their own for that. */
  readonly affects?: readonly string[];
  /** What follows from it. */
  readonly effects?: readonly string[];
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

/** Whether a finding says that a pod is apart from its network, however healthy its Core looks. */
export function isApart({ code, severity }: Finding): boolean {
  return severity === "problem" && findingCodes[code].apart !== undefined;
}
