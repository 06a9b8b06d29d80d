import { type Quorum, readQuorum } from "../../lib/contract/status/Quorum.ts";
import { type QuorumSet, readQuorumSet } from "../../lib/contract/QuorumSet.ts";
import { readFields, readList } from "../../lib/contract/readFields.ts";
import { text } from "./boundedText.ts";
import { type DeprecatedAgentFields, readSeen } from "./deprecated.ts";
import { isFormerStatus, readFormerStatus } from "./formerAgents.ts";
import { readPeering, type ReportedPeering } from "./readPeering.ts";

/** One peer, as an agent reports it. */
export interface ReportedPeer {
  /** Absent for the local cluster. */
  readonly cluster?: string;
  readonly namespace: string;
  readonly name: string;
  readonly peerString: string;
  /** Core should be connected to this peer. */
  readonly planned: boolean;
  /** As in the agent's `/status`. */
  readonly state: string;
  /** Its Core's public key. */
  readonly nodeId?: string;
  /** Why it is not connected although it answers. Agents before 0.3.0 don't report it. */
  readonly refusal?: { readonly reason: string; readonly noDrop?: string; readonly retryInSeconds?: number };
}

/** The set of peers that an agent uses. */
interface ReportedView {
  /** `picture`, `file` or `last-picture`. */
  readonly source: string;
  readonly reason: string;
  /** Hex SHA-256 of the peers.json for these peers. */
  readonly hash: string;
  /** The hash without networks, if the agent does not know them all. */
  readonly addressHash?: string;
  /** How long, and in how many entries, the mounted list has differed from what the agent sees. Absent if equal. */
  readonly differs?: { readonly seconds: number; readonly count: number };
}

interface ReportedCore {
  /** `waiting`, `able`, `healthy` or `unknown`. */
  readonly verdict: string;
  readonly reason: string;
  readonly detail: string;
  /** Core's version. */
  readonly build?: string;
  /** Time since the last ledger closed. Absent until Core closes a ledger. */
  readonly ledgerAgeSeconds?: number;
  /** Core's own word, such as `Synced!`. Absent if it does not answer. */
  readonly state?: string;
  /** When Core last answered, RFC 3339, and why it does not now. Agents before 0.4.0 report neither. */
  readonly answeredAt?: string;
  readonly failure?: string;
}

/** Who a Core is and whom it trusts. */
export interface ReportedTrust {
  readonly nodeId: string;
  readonly quorumSet: QuorumSet;
  /** The members that Core calls missing or disagreeing. Empty unless its quorum is at risk or lost. */
  readonly missing: readonly string[];
  /** How many peers it has, listed or not. */
  readonly peerCount?: number;
}

/** The parts of an agent's `/status` that are shown here. A field is absent until the agent knows its value. */
export interface AgentReport extends DeprecatedAgentFields, ReportedPeering {
  readonly version: string;
  readonly network?: string;
  readonly view?: ReportedView;
  /** `applied`: Core received the view's peers. `confirmed`: Core connected to all planned peers. */
  readonly applied?: boolean;
  readonly confirmed?: boolean;
  /** Only from agents of format 1: how many listed peers it ignores. */
  readonly heldBack?: number;
  readonly core: ReportedCore;
  /** May be stale if Core is not healthy. */
  readonly quorum?: Quorum;
  /** Agents before 0.4.0 don't report it. */
  readonly trust?: ReportedTrust;
  readonly peers: readonly ReportedPeer[];
  /** Core's own public key, if the agent has needed it. */
  readonly nodeId?: string;
  /** The agent's DROP_PEERS, and its drops since it started. Agents before 0.3.0 don't report it. */
  readonly drops?: { readonly setting: string; readonly dead: number; readonly room: number };
  readonly lastError?: string;
}

/** True for a healthy Core, and for one that looks healthy to an agent that has yet to see its next ledger. */
export function isClosing({ reason, verdict }: ReportedCore): boolean {
  return verdict === "healthy" || reason === "proving";
}

const maxListLength = 10_000;

function optional<K extends string>(key: K, value: unknown): Partial<Record<K, string>> {
  return text(value) === "" ? {} : ({ [key]: text(value) } as Record<K, string>);
}

function readRefusal(value: unknown): Pick<ReportedPeer, "refusal"> {
  const { reason, noDrop, retryInSeconds } = readFields(value);
  if (text(reason) === "") return {};
  const retry = typeof retryInSeconds === "number" && retryInSeconds > 0 && { retryInSeconds };
  return { refusal: { reason: text(reason), ...optional("noDrop", noDrop), ...retry } };
}

function readDrops(value: unknown): Pick<AgentReport, "drops"> {
  const { setting, dead, room } = readFields(value);
  return text(setting) === ""
    ? {}
    : { drops: { setting: text(setting), dead: count(dead), room: count(room) } };
}

function readPeer(value: unknown): ReportedPeer {
  const { cluster, namespace, name, peerString, planned, state, nodeId, refusal } = readFields(value);
  return {
    ...optional("cluster", cluster),
    namespace: text(namespace),
    name: text(name),
    peerString: text(peerString),
    planned: planned === true,
    state: text(state),
    ...optional("nodeId", nodeId),
    ...readRefusal(refusal),
  };
}

function readDiffers(value: unknown): Pick<ReportedView, "differs"> {
  const { seconds, count: entries } = readFields(value);
  return typeof seconds === "number" ? { differs: { seconds, count: count(entries) } } : {};
}

/** Undefined for an older agent, and while an agent waits for its first view. */
function readView(value: unknown): ReportedView | undefined {
  const { source, reason, hash, addressHash, differs } = readFields(value);
  if (text(source) === "" || text(hash) === "") return undefined;
  return {
    source: text(source),
    reason: text(reason),
    hash: text(hash),
    ...optional("addressHash", addressHash),
    ...readDiffers(differs),
  };
}

function count(value: unknown): number {
  return Number.isSafeInteger(value) && (value as number) > 0 ? (value as number) : 0;
}

function readCore(core: Readonly<Record<string, unknown>>): ReportedCore {
  const {
    build,
    ledgerAge,
    ledgerAgeSeconds: age = ledgerAge,
    ledgerNumber,
    state,
  } = readFields(core["info"]);
  return {
    verdict: text(core["verdict"]) || "unknown",
    reason: text(core["reason"]),
    detail: text(core["detail"]),
    ...optional("build", build),
    // Ledger 1 was never closed: its age means nothing.
    ...(typeof age === "number" && count(ledgerNumber) > 1 && { ledgerAgeSeconds: age }),
    ...optional("state", state),
    ...optional("answeredAt", core["answeredAt"]),
    ...optional("failure", core["failure"]),
  };
}

function readTrust({ info, trust }: Readonly<Record<string, unknown>>): Pick<AgentReport, "trust"> {
  const { nodeId, quorumSet: written, missing } = readFields(trust);
  const { authenticatedPeers: peerCount } = readFields(info);
  const quorumSet = readQuorumSet(written);
  if (!quorumSet || text(nodeId) === "") return {};
  return {
    trust: {
      nodeId: text(nodeId),
      quorumSet,
      missing: readList(missing).slice(0, maxListLength).map(text),
      ...(typeof peerCount === "number" && { peerCount }),
    },
  };
}

/**
 * Parses an agent's `/status` leniently, because other versions may have different fields. Undefined if the value is
 * not a report. Ignores claims of leadership, because the Lease is authoritative.
 */
export function readAgentReport(value: unknown): AgentReport | undefined {
  const { version, peers, apply, publish } = readFields(value);
  if (text(version) === "") return undefined;
  const applied = readFields(apply);
  const core = readFields(applied["core"]);
  const view = readView(peers);
  const quorum = readQuorum(readFields(core["info"])["quorum"]);
  const lastError = text(applied["lastError"]) || text(readFields(publish)["lastError"]);
  return {
    version: text(version),
    ...optional("network", applied["network"]),
    ...(view && {
      view,
      applied: applied["applied"] === view.hash,
      confirmed: applied["confirmed"] === view.hash,
    }),
    ...readSeen(apply),
    ...(isFormerStatus(value) && readFormerStatus(value)),
    core: readCore(core),
    ...(quorum && { quorum }),
    ...readTrust(core),
    peers: Array.isArray(applied["peers"]) ? applied["peers"].slice(0, maxListLength).map(readPeer) : [],
    ...optional("nodeId", applied["nodeId"]),
    ...readDrops(applied["drops"]),
    ...readPeering(value),
    ...optional("lastError", lastError),
  };
}
