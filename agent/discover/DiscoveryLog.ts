import type { Omission, SourceName } from "../../lib/contract/status/AgentStatus.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import { ChangeFilter } from "../../lib/runtime/ChangeFilter.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { CountedNamespaces } from "./plan/CountedNamespaces.ts";
import type { ChartPeers } from "./StaticPeerSource.ts";

interface PeerChange {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly addedCount: number;
  readonly removedCount: number;
}

/** Maximum number of names in a log line. */
const maxNames = 10;

function describe(peer: Peer): string {
  const owner = peer.namespace === "" ? "" : `${peer.namespace}/${peer.name}@`;
  return `${owner}${peer.peerString}`;
}

/** The changes between two lists, for a log line. A validator with a new address is both removed and added. */
function describeChange(before: readonly Peer[], after: readonly Peer[]): PeerChange {
  const [inBefore, inAfter] = [new Set(before), new Set(after)];
  const old = new Set(before.filter((peer) => !inAfter.has(peer)).map(describe));
  const next = new Set(after.filter((peer) => !inBefore.has(peer)).map(describe));
  const added = [...next].filter((name) => !old.has(name));
  const removed = [...old].filter((name) => !next.has(name));
  return {
    added: added.slice(0, maxNames),
    removed: removed.slice(0, maxNames),
    addedCount: added.length,
    removedCount: removed.length,
  };
}

/** Writes discovery's log lines. */
export class DiscoveryLog {
  readonly #log: Log;
  readonly #reported = new ChangeFilter();
  #chartPeers: ChartPeers["peers"];

  constructor(log: Log) {
    this.#log = log;
  }

  /** With `auto`, slices always count, and `used` only says whether StellarNodes also count. */
  source(used: SourceName, isAuto: boolean): void {
    const isUnion = isAuto && used === "stellarnodes";
    const reason = isAuto ? `StellarNodes are ${isUnion ? "served" : "not served"}` : "configured";
    this.#log.info(
      { event: "discovery.source", source: used, reason },
      `finding validators through ${isUnion ? "stellarnodes and endpointslices" : used}: ${reason}`,
    );
  }

  /** `before` is undefined for the first view. */
  peers(before: readonly Peer[] | undefined, after: readonly Peer[]): void {
    const count = after.length;
    if (!before) {
      this.#log.info({ event: "discovery.synced", count }, `found ${count} peers in the API`);
      return;
    }
    const change = describeChange(before, after);
    const { addedCount, removedCount } = change;
    const what =
      addedCount + removedCount > 0 ? `${addedCount} added, ${removedCount} removed` : "an entry changed";
    const sentence = `the API shows ${count} peers now: ${what}`;
    this.#log.info({ event: "discovery.changed", count, ...change }, sentence);
  }

  /** Logs new omissions. */
  omissions(before: readonly Omission[], after: readonly Omission[]): void {
    const keyOf = (omission: Omission): string => `${omission.namespace}/${omission.name} ${omission.reason}`;
    const known = new Set(before.map(keyOf));
    for (const omission of after) {
      if (known.has(keyOf(omission))) continue;
      const sentence = `${omission.namespace}/${omission.name} is not listed: ${omission.detail}`;
      this.#log.debug({ event: "discovery.omitted", ...omission }, sentence);
    }
  }

  /** Warns once if only the agent's own namespace counts. */
  counted(counted: CountedNamespaces): void {
    if (this.#reported.changed("namespaces", counted.which) && counted.which === "own")
      this.#log.warn(
        { event: "discovery.failed", kind: "Namespace" },
        `can't read namespaces; until then, only validators in this agent's own namespace, ${counted.name}, count`,
      );
  }

  /** Logs when the chart's static peers arrive, change, become invalid or are removed. */
  staticPeers({ peers, problem }: ChartPeers): void {
    if (this.#reported.changed("static peers", problem ?? false) && problem !== undefined)
      this.#log.warn(
        { event: "discovery.failed", kind: "ConfigMap" },
        `${problem}; keeping the last static peers until agent.discovery.staticPeers is applied again`,
      );
    if (peers === this.#chartPeers) return;
    this.#chartPeers = peers;
    this.#log.info(
      { event: "discovery.static", source: peers ? "configmap" : "variable" },
      peers
        ? `using the chart's ${peers.length} static peers`
        : "the chart's static peers are gone or forbidden; using STATIC_PEERS",
    );
  }

  /** `expected`: discovery handles this answer, so it is not a problem. Transient errors are not warnings. */
  failed(kind: string, error: ApiError, expected: boolean): void {
    const fields = { event: "discovery.failed", kind, err: error } as const;
    const sentence = `can't watch ${kind} objects, keeping the last known validators: ${error.message}`;
    if (expected) this.#log.debug(fields, sentence);
    else if (error.transient) this.#log.info(fields, sentence);
    else this.#log.warn(fields, sentence);
  }

  recovered(kind: string): void {
    this.#log.info({ event: "discovery.recovered", kind }, `watching ${kind} objects again`);
  }
}
