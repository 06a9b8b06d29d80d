import type { PeeringProblems, PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { Quorum } from "../../../lib/contract/status/Quorum.ts";
import {
  type DropReason,
  type PeerSource,
  peerSourceNames,
  type RefusalReason,
} from "../../../lib/contract/status/statusCodes.ts";
import type { Log } from "../../../lib/runtime/Log.ts";
import type { PodEvents } from "../../PodEvents.ts";
import type { Peering } from "../choose/assessPeering.ts";
import type { ChosenPeers } from "../choose/choosePeers.ts";

/** The result of one check, for gauges. */
export interface ApplyGauges {
  /** Core is healthy, or lacks nothing but peers and there are none. */
  readonly healthy: boolean;
  /** The source of the peers in use. */
  readonly source: PeerSource | undefined;
  /** Number of planned peers, and how many of them are connected. */
  readonly planned: number;
  readonly connected: number;
  /** One for each peer that answers and is refused. */
  readonly refusals?: readonly RefusalReason[];
  /** Unreadable entries in Core's /peers. */
  readonly unread: number;
  /** Milliseconds for which the mounted list has differed from a fresh picture. */
  readonly differs: number;
  /** Absent if Core reports none or is not healthy: it then repeats old figures. */
  readonly quorum?: Quorum | undefined;
  readonly problems?: PeeringProblems;
}

/** Metrics of the apply loop. */
export interface ApplyMetrics {
  /** Core was asked for a config-reload. */
  reloaded(result: "accepted" | "unsupported" | "failed"): void;
  /** Core was asked to connect to one peer. */
  dialed(result: "asked" | "failed"): void;
  /** Core dropped a connection at the agent's request. */
  dropped(reason: DropReason): void;
  /** Milliseconds from a change of peers until Core was fully connected. */
  confirmed(milliseconds: number): void;
  reconciled(gauges: ApplyGauges): void;
}

interface Look {
  readonly chosen: ChosenPeers | undefined;
  readonly peering: Peering;
  /** Undefined if Core's connections are unknown. */
  readonly peers: readonly PeerStatus[] | undefined;
  readonly problems: PeeringProblems;
  /** The plan still depends on the answers of other Cores. */
  readonly isAsking: boolean;
  readonly now: number;
}

const maxListed = 20;

/** Milliseconds between two reports of a claimed address: others choose how often their claims change. */
const claimsPause = 600_000;

function list(addresses: readonly string[]): string {
  const more = addresses.length - maxListed;
  return addresses.slice(0, maxListed).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

/** Logs each change once, and tracks Core's progress. */
export class ApplyReport {
  readonly #log: Log;
  readonly #metrics: ApplyMetrics;
  readonly #events: Pick<PodEvents, "record"> | undefined;
  readonly #said = new Set<string>();
  #healthy = false;
  #network: string | undefined;
  #applied: string | undefined;
  #confirmed: string | undefined;
  #outcome: string | undefined;
  readonly #unreached = new Set<string>();
  #claimed = "";
  #claimedAt = -Infinity;
  #special = "";

  constructor(log: Log, metrics: ApplyMetrics, events?: Pick<PodEvents, "record">) {
    this.#log = log;
    this.#metrics = metrics;
    this.#events = events;
  }

  /** Hashes of the peers last sent to Core, and of those to which Core was last fully connected. */
  get progress(): { readonly applied: string | undefined; readonly confirmed: string | undefined } {
    return { applied: this.#applied, confirmed: this.#confirmed };
  }

  /** Logs Core's state before any step is taken. Each reason is logged once until Core's health changes. */
  health({ health, obstacle }: Peering): void {
    if (!obstacle && health.reason === "proving") return;
    const reason = obstacle?.reason ?? health.reason;
    const detail = obstacle?.detail ?? health.detail;
    const wasHealthy = this.#healthy;
    this.#healthy = reason === "healthy";
    if (this.#healthy !== wasHealthy) this.#said.clear();
    if (this.#said.has(reason)) return;
    this.#said.add(reason);
    const dials = obstacle ? "" : "; still connecting it to its peers";
    if (this.#healthy) this.#log.info({ event: "core.healthy", reason }, `Core is healthy: ${detail}`);
    else if (reason === "network-mismatch")
      this.#log.warn({ event: "network.mismatch", reason }, `not connecting peers: ${detail}`);
    else if (wasHealthy)
      this.#log.warn({ event: "core.unhealthy", reason }, `Core is no longer healthy: ${detail}${dials}`);
    else if (obstacle)
      this.#log.info({ event: "core.waiting", reason }, `not connecting peers yet: ${detail}`);
    else this.#log.info({ event: "core.waiting", reason }, `Core is not healthy yet: ${detail}${dials}`);
  }

  /** After a restart of Core, reasons are logged again. */
  restarted(): void {
    this.#said.clear();
  }

  look({ chosen, isAsking, peering, peers, problems, now }: Look): void {
    this.#reportUsurping(peering, now);
    this.#reportSpecial(peering);
    if (!peers || !chosen || peering.obstacle || isAsking) return;
    const lacksPeers =
      (problems.noPeers ?? problems.omission) !== undefined && !peers.some(({ planned }) => planned);
    if (lacksPeers) this.#withdraw();
    else this.#reportPeers(chosen, peers, now);
  }

  #reportUsurping({ usurping }: Peering, now: number): void {
    const claimed = list(usurping.map(({ namespace, name }) => `${namespace}/${name}`));
    if (claimed === this.#claimed || now - this.#claimedAt < claimsPause) return;
    this.#claimed = claimed;
    if (usurping.length === 0) return;
    this.#claimedAt = now;
    const note = `ignoring entries that claim this validator's address: ${claimed}`;
    this.#log.warn({ event: "peers.usurping", count: usurping.length }, note);
    this.#events?.record({ type: "Warning", reason: "AddressClaimed", action: "Apply", note });
  }

  #reportSpecial({ special }: Peering): void {
    const entries = list(special.map((peer) => `${peer.namespace}/${peer.name} at ${peer.peerString}`));
    if (entries === this.#special) return;
    this.#special = entries;
    if (special.length === 0) return;
    const note = `not dialing entries with special addresses: ${entries}`;
    this.#log.warn({ event: "peers.special", count: special.length }, note);
  }

  /** True if the agent's network changed. */
  isNewNetwork(network: string): boolean {
    if (network === this.#network) return false;
    this.#network = network;
    return true;
  }

  #reportPeers({ hash, since, source }: ChosenPeers, peers: readonly PeerStatus[], now: number): void {
    const planned = peers.filter((peer) => peer.planned);
    const open = planned.filter(({ state }) => state !== "connected");
    if (!open.some(({ state }) => state === "missing") && this.#applied !== hash) {
      this.#applied = hash;
      this.#log.info(
        { event: "peers.applied", hash, source, planned: planned.length, open: open.length },
        `asked Core to connect to the peers from the ${peerSourceNames[source]}: ${planned.length} planned, ${open.length} not connected yet`,
      );
    }
    if (this.#applied !== hash) return;
    const addresses = new Set(open.map(({ peerString }) => peerString));
    for (const address of this.#unreached) if (!addresses.has(address)) this.#unreached.delete(address);
    if (open.length === 0) this.#confirm(hash, planned.length, now - since);
    else this.#unconfirm(hash, open);
  }

  /** A plan without peers confirms nothing if there should be some. */
  #withdraw(): void {
    this.#confirmed = undefined;
    this.#outcome = undefined;
  }

  #confirm(hash: string, planned: number, took: number): void {
    if (this.#confirmed !== hash) this.#metrics.confirmed(took);
    this.#confirmed = hash;
    const outcome = `confirmed ${hash}`;
    if (outcome === this.#outcome) return;
    this.#outcome = outcome;
    this.#log.info(
      { event: "peers.confirmed", hash, planned },
      planned === 0
        ? "there is no other validator on Core's network"
        : `Core is connected to all ${planned} planned peers`,
    );
  }

  /** Each peer is logged once until Core is connected to it, because pending handshakes change constantly. */
  #unconfirm(hash: string, open: readonly PeerStatus[]): void {
    const unreached = open.filter(({ state }) => ["unreached", "unresolved", "stale"].includes(state));
    if (unreached.every(({ peerString }) => this.#unreached.has(peerString))) return;
    for (const { peerString } of unreached) this.#unreached.add(peerString);
    const peers = unreached.map(
      ({ detail, peerString, refusal }) => peerString + (detail && !refusal ? ` (${detail})` : ""),
    );
    this.#outcome = undefined;
    this.#log.warn(
      { event: "peers.unconfirmed", hash, count: unreached.length },
      `Core can't reach ${list(peers)}; retrying`,
    );
  }
}
