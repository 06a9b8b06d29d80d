import { type AnyPeer, isNamed, tenantOf } from "../../../lib/contract/Peer.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { PeerProbes } from "../../core/PeerProbes.ts";
import type { Question } from "../../core/Question.ts";
import { DepartedPods } from "./DepartedPods.ts";
import { type PeerTarget, validatorKey } from "./PeerTarget.ts";

/** A connection of Core with a pod that its validator has left. */
export interface StaleConnection {
  readonly connection: CorePeer;
  /** The validator's entry and its pod's address, as they were. */
  readonly former: Pick<Origin, "peer" | "podAddress">;
  /** Its entry now, if it has one. */
  readonly successor: AnyPeer | undefined;
  /**
   * `dead`: the node id answers at the new address, and not at the old. `duplicate`: it answers at both. `unproven`:
   * neither is known.
   */
  readonly verdict: "dead" | "duplicate" | "unproven";
}

/** The stale connection with the former pod of the validator that now has this peerString. */
export function staleConnectionOf(
  peerString: string,
  stale: readonly StaleConnection[],
): StaleConnection | undefined {
  return stale.find(({ successor }) => successor?.peerString === peerString);
}

/** True if a stale connection has this peer's node id. Core refuses a second connection with the same id. */
export function isBlocked({ peerString }: AnyPeer, stale: readonly StaleConnection[]): boolean {
  return stale.some(
    ({ successor, verdict }) => verdict !== "unproven" && successor?.peerString === peerString,
  );
}

/** The peer that a connection was made with. */
interface Origin {
  /** Its last entry with that pod. */
  peer: AnyPeer;
  /** The peerString, if the pod's own address is unknown. */
  readonly podAddress: string;
  /** The connection's address. */
  readonly address: string;
  /** When the connection was first seen, and when the validator was first seen to have left, in monotonic milliseconds. */
  readonly seenAt: number;
  leftAt?: number | undefined;
  /** The connection's age when it was last seen. */
  ageSeconds?: number | undefined;
  /**
   * The connection has the pod's address, or the pod answered with its node id after it was made. Until then it may
   * lead to a newer pod, which Core can reach before the API shows it.
   */
  isConfirmed: boolean;
}

interface StaleOptions {
  readonly probes: PeerProbes;
  readonly clock: Clock;
  readonly settings: Pick<AgentSettings, "pod">;
  /** Triggers a reconcile. */
  readonly onChange: () => void;
}

interface Listing {
  /** The peers of all networks. They are known even while Core does not answer. */
  readonly listed: readonly AnyPeer[];
  /** Possible peers of Core, and the entries for each by peerString. */
  readonly others: readonly AnyPeer[];
  readonly entriesAt: ReadonlyMap<string, readonly AnyPeer[]>;
  /** The pods' own addresses by peerString, where others are advertised. */
  readonly podAddresses: ReadonlyMap<string, string>;
  /** Core's own passphrase. */
  readonly passphrase: string;
}

/** Milliseconds after which a connection is known to be alive. Dead ones lasted 68 to 140 s (measured, 27.1.0). */
const survivalMs = 300_000;

/** Seconds by which Core's age of a connection may lag: it is rounded down, and read a moment earlier. */
const ageToleranceSeconds = 3;

/** The share of the agent's time that Core's clock counts at least. */
const slowestRate = 0.85;

function podAddressOf({ peerString }: AnyPeer, { podAddresses }: Pick<Listing, "podAddresses">): string {
  return podAddresses.get(peerString) ?? peerString;
}

/** A validator has its StellarNode's name or its pod's, depending on the source. */
function isSameValidator(a: AnyPeer, b: AnyPeer): boolean {
  if (validatorKey(a) === validatorKey(b)) return true;
  return a.pod !== undefined && a.pod === b.pod && a.namespace === b.namespace && a.cluster === b.cluster;
}

/** The mounted list has no pod addresses, and a validator's name depends on the source. Neither is a move. */
function hasLeft({ peer, podAddress }: Origin, listing: Listing): boolean {
  const isSame = (other: AnyPeer): boolean => isSameValidator(other, peer);
  const entries = listing.entriesAt.get(peer.peerString) ?? [];
  const entry = entries.find(isSame) ?? listing.others.find(isSame) ?? entries[0];
  if (!entry) return true;
  if (entry.peerString === podAddress) return false;
  const present = listing.podAddresses.get(entry.peerString);
  return present === undefined ? entry.peerString !== peer.peerString : present !== podAddress;
}

/**
 * Finds Core's connections with pods that their validators have left. If a node vanishes without closing its sockets,
 * Core keeps them for a minute or two (Peer::recurrentTimerExpired in src/overlay/Peer.cpp, v27.1.0), and refuses the same
 * node id from the new pod.
 */
export class StaleConnections {
  readonly #options: StaleOptions;
  /** By node id. */
  readonly #origins = new Map<string, Origin>();
  readonly #departed = new DepartedPods(survivalMs);
  /** Planned validators of the agent's namespace without a connection, as of the last reconcile. */
  #unconnected: readonly AnyPeer[] = [];
  #current: readonly StaleConnection[] = [];

  constructor(options: StaleOptions) {
    this.#options = options;
  }

  /** As of the last `update`. */
  get current(): readonly StaleConnection[] {
    return this.#current;
  }

  /** While Core's connections are unknown, none is stale and no lookup runs. */
  pause(listing: Listing): void {
    const { clock, probes } = this.#options;
    this.#departed.update(listing, clock.monotonic());
    probes.want("moves", []);
    probes.want("confirmations", []);
    this.#current = [];
  }

  /** Compares the connections with the list, and starts to look up the node ids at old and new addresses. */
  update(connections: readonly CorePeer[], listing: Listing): void {
    const { clock, probes } = this.#options;
    const now = clock.monotonic();
    const stale: StaleConnection[] = [];
    const asked: Question[] = [];
    this.#rememberDeparted(connections, listing, now);
    for (const [id, origin] of this.#origins) {
      const connection = connections.find((each) => each.id === id && isOrigin(origin, each, now));
      origin.isConfirmed ||=
        probes.get("confirmations", questionOf(id, origin, origin.podAddress, listing)).id === id;
      origin.ageSeconds = connection?.ageSeconds;
      if (!connection) this.#origins.delete(id);
      else if (!hasLeft(origin, listing)) origin.leftAt = undefined;
      else if (origin.isConfirmed) {
        origin.leftAt ??= now;
        const { found, questions } = this.#examine(connection, origin, listing);
        asked.push(...questions);
        if (!found) continue;
        if (isAlive(found, listing, now - origin.leftAt)) this.#origins.delete(id);
        else stale.push(found);
      } else this.#origins.delete(id);
    }
    probes.want("moves", asked);
    probes.want("confirmations", this.#unconfirmed(listing));
    this.#current = stale;
  }

  /**
   * Records the peer behind each connection. Anyone can advertise any address and claim any node id, so outside the
   * agent's namespace only a connection at the pod's own address counts: the agent can probe that address later.
   */
  remember(targets: readonly PeerTarget[], listing: Pick<Listing, "podAddresses">): void {
    const { clock, onChange, settings } = this.#options;
    const unconnected: AnyPeer[] = [];
    for (const { connection, peer, planned } of targets) {
      if (peer.nodeType === "External" || isNamed(peer)) continue;
      const isOwn = tenantOf(peer) === settings.pod.namespace;
      if (connection?.authenticated !== true) {
        if (isOwn && planned) unconnected.push(peer);
        continue;
      }
      const { address, id } = connection;
      const podAddress = podAddressOf(peer, listing);
      const known = this.#origins.get(id);
      // The mounted list does not make the agent forget a pod's address.
      if (known && (known.peer === peer || podAddress === peer.peerString)) {
        if (known.peer !== peer && known.podAddress === podAddress && isSameValidator(known.peer, peer))
          known.peer = peer;
        continue;
      }
      if (id === "" || (!isOwn && address !== podAddress)) continue;
      const isSamePod = known?.podAddress === podAddress;
      const isConfirmed = address === podAddress || (isSamePod && known.isConfirmed);
      const seenAt = known?.seenAt ?? clock.monotonic();
      this.#origins.set(id, {
        peer,
        podAddress,
        address,
        seenAt,
        isConfirmed,
        ageSeconds: connection.ageSeconds,
      });
      // The next reconcile asks the pod.
      if (!isConfirmed && !known) onChange();
    }
    this.#unconnected = unconnected;
  }

  /** Records the peer behind each connection that the agent first sees after its pod has left the list. */
  #rememberDeparted(connections: readonly CorePeer[], listing: Listing, now: number): void {
    this.#departed.update(listing, now);
    for (const connection of connections) {
      const { address, authenticated, id } = connection;
      const peer = this.#departed.at(address);
      if (!peer || !authenticated || id === "") continue;
      const known = this.#origins.get(id);
      if (!known || !isOrigin(known, connection, now))
        this.#origins.set(id, { peer, podAddress: address, address, seenAt: now, isConfirmed: true });
    }
    this.#departed.clear();
  }

  #unconfirmed(listing: Listing): readonly Question[] {
    const questions: Question[] = [];
    for (const [id, origin] of this.#origins)
      if (!origin.isConfirmed) questions.push(questionOf(id, origin, origin.podAddress, listing));
    return questions;
  }

  /** The verdict so far, and the questions that it rests on. There is none while no pod may be the successor. */
  #examine(
    connection: CorePeer,
    former: Origin,
    listing: Listing,
  ): { readonly found?: StaleConnection; readonly questions: readonly Question[] } {
    const questions: Question[] = [];
    const ask = (address: string): boolean | undefined => {
      const question = questionOf(connection.id, former, address, listing);
      questions.push(question);
      const { failure, id } = this.#options.probes.get("moves", question);
      return failure === undefined && id === undefined ? undefined : !failure && id === connection.id;
    };
    const same = listing.others.find((other) => isSameValidator(other, former.peer));
    // The pod of a Deployment returns under another name.
    const renamed = this.#unconnected.filter(
      (other) => tenantOf(other) === tenantOf(former.peer) && listing.entriesAt.has(other.peerString),
    );
    const candidates = (same ? [same] : renamed).filter((other) => !isNamed(other));
    if (candidates.length === 0) return { questions };
    const isOldAlive = ask(former.podAddress);
    const moved = candidates.find((other) => ask(podAddressOf(other, listing)) === true);
    const verdict = !moved || isOldAlive === undefined ? "unproven" : isOldAlive ? "duplicate" : "dead";
    return { found: { connection, former, successor: moved ?? same, verdict }, questions };
  }
}

/** False if the connection has replaced the origin's, which had the same node id. */
function isOrigin({ address, ageSeconds = 0, seenAt }: Origin, connection: CorePeer, now: number): boolean {
  const leastAge = Math.max(ageSeconds, (slowestRate * (now - seenAt)) / 1_000 - ageToleranceSeconds);
  return connection.address === address && (connection.ageSeconds ?? Infinity) >= leastAge;
}

/** An answer counts for one connection only. */
function questionOf(id: string, { seenAt }: Origin, address: string, { passphrase }: Listing): Question {
  return { address, passphrases: [passphrase], connection: { id, seenAtMs: seenAt } };
}

/** True if the connection leads to the validator's present Core. `sinceLeft` is in milliseconds. */
function isAlive(found: StaleConnection, listing: Listing, sinceLeft: number): boolean {
  const { connection, successor, verdict } = found;
  if (successor && podAddressOf(successor, listing) === connection.address) return true;
  return verdict === "duplicate" ? !isTwoPods(found) : sinceLeft >= survivalMs;
}

/** Two addresses of another cluster, or two advertised ones, may lead to one Core. */
function isTwoPods({ former: { peer, podAddress } }: StaleConnection): boolean {
  return peer.cluster === undefined && (peer.external !== true || podAddress !== peer.peerString);
}
