/**
 * The snapshot of a fleet that the page shows. The CLI builds it and escapes all control characters. Strings are for
 * display; the page compares only `id` and `state`.
 */
export interface Fleet {
  /** RFC 3339. */
  readonly at: string;
  readonly place: Place;
  readonly verdict: "well" | "wrong" | "unknown";
  readonly headline: string;
  readonly facts: readonly Fact[];
  /** The most severe first. */
  readonly findings: readonly FindingKind[];
  /** Table of the enabled namespaces. The first row is the heading. */
  readonly namespaces: readonly (readonly string[])[];
  readonly networks: readonly Network[];
  /** False if the user is not allowed to read the list. */
  readonly isListKnown: boolean;
}

/** Where the fleet was read. */
export interface Place {
  /** The names in the kubeconfig. */
  readonly context: string;
  readonly cluster: string;
  /** Absent: all namespaces. */
  readonly namespace?: string | undefined;
}

export type Fact = readonly [name: string, text: string];

/** Findings with the same code. */
export interface FindingKind {
  readonly severity: "problem" | "warning" | "unknown" | "note";
  readonly title: string;
  /** The URL of its documentation, or the command that prints it. */
  readonly page: string;
  readonly findings: readonly {
    readonly detail: string;
    readonly action?: string | undefined;
    /** The id of the validator it is about. */
    readonly validator?: string | undefined;
    /** The ids of other validators that suffer from it. */
    readonly affected?: readonly string[];
  }[];
}

/** The validators of one network. Links are pairs of indices of `validators`, in either direction. */
export interface Network {
  readonly name: string;
  /** Sorted by cluster, namespace and name. */
  readonly validators: readonly Validator[];
  readonly connected: readonly Link[];
  /** Connections that at least one side plans and neither side has. */
  readonly missing: readonly Link[];
}

export type Link = readonly [from: number, to: number];

/** The states of a validator, with their labels in the legend. */
export const validatorStates = {
  healthy: "Core is healthy",
  failing: "Core is not healthy",
  apart: "apart from its network",
  silent: "its agent does not answer",
  unlisted: "not in the list",
  suspended: "suspended",
  unknown: "unknown",
  external: "outside of the cluster",
} as const;

export type ValidatorState = keyof typeof validatorStates;

/** True if something is wrong with the validator itself, not only with its peers. */
export function isTroubled(state: ValidatorState): boolean {
  return state === "failing" || state === "apart" || state === "silent";
}

export interface Validator {
  /** `NAMESPACE/NAME`, prefixed with `CLUSTER/` for a linked cluster. `IP:PORT` if it is not in any cluster. */
  readonly id: string;
  readonly name: string;
  /** Empty for the local cluster. */
  readonly cluster: string;
  /** Empty if the validator is not in any cluster. */
  readonly namespace: string;
  readonly state: ValidatorState;
  /** The state of its Core. */
  readonly core: string;
  /** Its agent publishes the list. */
  readonly leads: boolean;
  /** Connected and planned peers, and whether some are missing. */
  readonly peers: string;
  readonly lacksPeers: boolean;
  /** When its last ledger closed. */
  readonly ledger: string;
  readonly quorum: string;
  /** The agent's version. */
  readonly version: string;
  /** For its own view. */
  readonly facts: readonly Fact[];
  /** `NAMESPACE/POD`, used to request its history. Absent if it has none. */
  readonly pod?: string | undefined;
}

/** Why the fleet on the page is stale. */
export interface Outage {
  readonly detail: string;
  /** Age of the fleet. */
  readonly seconds: number;
}

/** A validator's recent history, newest first. */
export interface PodHistory {
  readonly lines: readonly HistoryLine[];
  /** What could not be read, and why. */
  readonly gaps: readonly string[];
}

/** A line of the agent's log, or a Kubernetes Event about the pod. */
export interface HistoryLine {
  /** RFC 3339. */
  readonly time: string;
  /** The event's name, or the Event's reason. */
  readonly name: string;
  readonly text: string;
  readonly isWarning: boolean;
}
