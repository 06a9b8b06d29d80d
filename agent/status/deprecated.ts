import { unknownNetwork } from "../../lib/contract/networks.ts";
import { Counter, Gauge, type Registry } from "prom-client";
import type { AgentStatus, CoreInfo, MountedStatus } from "../../lib/contract/status/AgentStatus.ts";
import type { PeerSource } from "../../lib/contract/status/statusCodes.ts";
import type { EventName } from "../../lib/runtime/Log.ts";
import { collectPrefixedProcessMetrics } from "../../lib/runtime/serving/collectProcessMetrics.ts";

/**
 * The agent's deprecated names, from the release 0eaf7cd. Each is derived from its successor, so nothing else in the
 * agent knows of them. That release read the list as a "document", from the `api` or from the `file`.
 */

type DocumentSource = "api" | "file";

const documentSources: Readonly<Record<PeerSource, DocumentSource>> = {
  picture: "api",
  "last-picture": "api",
  file: "file",
};

interface DocumentsStatus {
  readonly source: DocumentSource | undefined;
  /** `peers.differs.seconds`, in milliseconds. */
  readonly behind: number;
  /** The agent's view. `age` is in milliseconds. */
  readonly api: MountedStatus & { readonly age: number | null };
  readonly file: MountedStatus;
}

interface DeprecatedStatus {
  /** @deprecated Use `peers`, `discovery` and `file`. */
  readonly documents: DocumentsStatus;
  readonly apply: {
    /** @deprecated Use `peers`, `discovery` and `file`. */
    readonly documents: DocumentsStatus;
    /** @deprecated Use `peers.hash`, `apply.applied` and `apply.confirmed`. */
    readonly revision: Readonly<Record<"seen" | "applied" | "confirmed", string | undefined>>;
    /** @deprecated Use `peers.differs.missing`. */
    readonly unlisted: readonly string[];
    readonly core: { readonly info: DeprecatedInfo | undefined };
  };
}

/** The whole answer to `/status`. */
export type StatusAnswer = AgentStatus & DeprecatedStatus;

interface DeprecatedInfo extends CoreInfo {
  /** @deprecated Use `ledgerAgeSeconds`. */
  readonly ledgerAge: number;
}

/**
 * Adds the deprecated fields of `/status`. Peers have a revision only while the mounted list has the same hash, or
 * differs only in the networks that the leader has named.
 */
export function withDeprecatedFields(status: AgentStatus): StatusAnswer {
  const { apply, discovery, file, peers } = status;
  const isNamedOnly =
    unknownNetwork in discovery.peersByNetwork && peers.source === "picture" && !peers.differs;
  const revisionOf = (hash: string | undefined): string | undefined =>
    hash === file.hash || (isNamedOnly && hash === peers.hash) ? file.revision : undefined;
  const viewHash = discovery.hash ?? undefined;
  const age = discovery.ageSeconds === null ? null : discovery.ageSeconds * 1_000;
  const documents = {
    source: peers.source && documentSources[peers.source],
    behind: (peers.differs?.seconds ?? 0) * 1_000,
    api: { revision: revisionOf(viewHash), hash: viewHash, refusal: undefined, age },
    file,
  };
  const ofNetwork = `#${apply.network ?? ""}`;
  const { info } = apply.core;
  return {
    ...status,
    documents,
    apply: {
      ...apply,
      core: { ...apply.core, info: info && { ...info, ledgerAge: info.ledgerAgeSeconds } },
      documents,
      revision: {
        seen: revisionOf(peers.hash),
        applied: revisionOf(apply.applied),
        confirmed: revisionOf(apply.confirmed),
      },
      unlisted: (peers.differs?.missing ?? [])
        .filter((entry) => entry.endsWith(ofNetwork))
        .map((entry) => entry.slice(0, -ofNetwork.length)),
    },
  };
}

type Labels = Readonly<Partial<Record<string, string | number>>>;

interface DeprecatedMetric {
  readonly name: string;
  readonly labelNames: readonly string[];
  /** Each successor, with a function from its labels to the old ones. */
  readonly successors: Readonly<Record<string, (labels: Labels) => Labels>>;
}

const prefix = "stellar_peer_agent_";

const fromFile = (labels: Labels): Labels => ({ source: "file", ...labels });

const deprecatedMetrics: readonly DeprecatedMetric[] = [
  {
    name: "documents_received_total",
    labelNames: ["source"],
    successors: { lists_received_total: fromFile, picture_changes_total: () => ({ source: "api" }) },
  },
  {
    name: "documents_rejected_total",
    labelNames: ["source", "reason"],
    successors: { lists_rejected_total: fromFile },
  },
  { name: "document_refused", labelNames: ["source", "reason"], successors: { list_refused: fromFile } },
  {
    name: "document_source",
    labelNames: ["source"],
    successors: { peers_source: ({ source }) => ({ source: documentSources[source as PeerSource] }) },
  },
  { name: "document_behind_seconds", labelNames: [], successors: { list_differs_seconds: () => ({}) } },
];

/** Adds the deprecated metrics to a registry that has their successors. Each scrape copies the current values. */
export function addDeprecatedMetrics(registry: Registry): void {
  collectPrefixedProcessMetrics(registry, prefix);
  for (const { name, labelNames, successors } of deprecatedMetrics) {
    const names = Object.keys(successors).map((successor) => `${prefix}${successor}`);
    const metric: Counter | Gauge = new (name.endsWith("_total") ? Counter : Gauge)({
      name: `${prefix}${name}`,
      help: `Deprecated: use ${names.join(" and ")}.`,
      labelNames,
      registers: [registry],
      collect: async () => {
        const samples: (readonly [Labels, number])[] = [];
        for (const [successor, relabel] of Object.entries(successors)) {
          const current = await registry.getSingleMetric(`${prefix}${successor}`)?.get();
          for (const { labels, value } of current?.values ?? []) samples.push([relabel(labels), value]);
        }
        // Nothing is awaited from here on, so concurrent scrapes can't add a value twice.
        metric.reset();
        for (const [labels, value] of samples) metric.inc(labels, value);
      },
    });
  }
}

const formerEvents: Readonly<Partial<Record<EventName, string>>> = {
  "list.received": "document.received",
  "list.rejected": "document.rejected",
  "peers.source": "document.source",
};

/** The field `formerly` for the log line of a renamed event, so that a search for its old name still finds the line. */
export function formerEventField(event: EventName): Readonly<Record<string, string>> {
  const formerly = formerEvents[event];
  return formerly === undefined ? {} : { formerly };
}
