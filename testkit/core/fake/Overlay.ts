import type { Random } from "../../../lib/runtime/Random.ts";
import type { PeerType } from "./CoreDatabase.ts";
import type { CoreModel } from "./CoreModel.ts";
import { type Link, type Links, peerOf } from "./Links.ts";
import type { Timeline } from "./Timeline.ts";

/** Milliseconds: PEER_AUTHENTICATION_TIMEOUT. The tick's interval is one second longer. */
const authenticationTimeout = 2_000;

const firstTick = 2_000;

const tickInterval = authenticationTimeout + 1_000;

/**
 * Core drops a peer that accepted and did not finish its handshake when the peer's timer fires
 * (RECURRENT_TIMER_PERIOD).
 */
const silenceTimeout = 5_000;

/** OUT_OF_SYNC_RECONNECT_DELAY. */
const outOfSyncReconnect = 60_000;

/**
 * Core keeps a connection whose other side vanished until one of the timeouts in Peer::recurrentTimerExpired
 * (Peer.cpp:450-465). Measured on 27.1.0: 68 s.
 */
const deadSocketTimeout = 68_000;

const maxOutboundPending = 56;

/** MIN_INBOUND_FACTOR: the most peers that a Core without inbound peers dials by itself. */
const uncalledTarget = 3;

interface OverlayOptions {
  readonly timeline: Timeline;
  readonly links: Links;
  readonly random: Random;
  /** Milliseconds from a dial until both sides are authenticated. */
  readonly handshake: number;
  /** Returns the listener at an address. "silent" accepts connections and sends nothing. */
  readonly at: (caller: CoreModel, address: string) => CoreModel | "silent" | undefined;
  /** An authenticated connection came or went. */
  readonly onChange: () => void;
  readonly onAuthenticated: (link: Link) => void;
}

/**
 * Dials, handshakes and Core's own tick. A handshake is HELLO to the callee, HELLO back, AUTH to the callee, AUTH back,
 * each taking a quarter of its time. Slots are checked after it. Two Cores that dial each other within a quarter refuse
 * each other. Source: OverlayManagerImpl.cpp and Peer.cpp in src/overlay, v27.1.0.
 */
export class Overlay {
  readonly #options: OverlayOptions;
  /** When a Core that is out of sync last dropped a peer, or lost sync. */
  readonly #outOfSync = new Map<CoreModel, number>();

  constructor(options: OverlayOptions) {
    this.#options = options;
  }

  /** Starts the Core's tick, which runs until the Core stops or restarts. */
  start(core: CoreModel): void {
    const { timeline } = this.#options;
    const { tracking } = core;
    this.#outOfSync.delete(core);
    const tick = (): void => {
      if (core.tracking !== tracking) return;
      this.#tick(core);
      timeline.at(timeline.now + tickInterval, tick);
    };
    if (core.options.passive === true) return;
    timeline.at(timeline.now + firstTick, () => {
      if (core.tracking === tracking) storeConfiguredPeers(core, timeline.now);
      tick();
    });
  }

  /** `promotes`: also dials a peer that has called, to learn whether its address answers. */
  dial(caller: CoreModel, address: string, promotes = false): void {
    const { handshake, links, random, timeline } = this.#options;
    const { now } = timeline;
    const connected = links.find(caller, address, now);
    if (connected && !(promotes && connected.callee === caller)) return;
    if (this.#pending(caller) >= maxOutboundPending) return;
    caller.database.peers.increase(address, now, random);
    const there = this.#options.at(caller, address);
    const callee = typeof there === "object" && there.key !== caller.key ? there : undefined;
    const heard = callee && callee.passphrase === caller.passphrase && !isBanned(caller, callee);
    const knownAt = heard ? now + handshake / 4 : Infinity;
    const link: Link = {
      caller,
      address,
      from: caller.callerAddress,
      callee,
      begunAt: now,
      knownAt,
      authenticatedAt: undefined,
      doomed: false,
      dead: false,
    };
    links.add(link);
    this.#begin(link, there);
  }

  drop(link: Link): void {
    const { links, onChange } = this.#options;
    if (!links.has(link)) return;
    links.delete(link);
    link.caller.database.peers.prune(link.address);
    if (link.authenticatedAt !== undefined) onChange();
  }

  /** The Core is gone, and its peers are not notified. */
  vanish(core: CoreModel): void {
    const { links, timeline } = this.#options;
    for (const link of links.of(core))
      if (link.authenticatedAt === undefined || link.dead) this.drop(link);
      else {
        links.abandon(core, link);
        timeline.at(timeline.now + deadSocketTimeout, () => this.drop(link));
      }
  }

  #begin(link: Link, there: CoreModel | "silent" | undefined): void {
    const { handshake, links, timeline } = this.#options;
    const { begunAt, callee, caller } = link;
    const end = (after: number): void => timeline.at(begunAt + after, () => this.drop(link));
    if (there === undefined) end(authenticationTimeout);
    else if (there === "silent") end(silenceTimeout);
    else if (!callee) end(handshake / 4);
    else if (callee.passphrase !== caller.passphrase) end(silenceTimeout);
    else if (isBanned(caller, callee)) end(handshake / 2);
    else {
      for (const other of links.between(caller, callee))
        if (other.caller === callee && other.authenticatedAt === undefined && begunAt < other.knownAt)
          other.doomed = link.doomed = true;
      timeline.at(begunAt + handshake / 2, () => this.#hello(link, callee));
    }
  }

  /** Both sides have the other's HELLO. Each refuses a key that it has already (Peer.cpp:1883-1911). */
  #hello(link: Link, callee: CoreModel): void {
    const { handshake, links, timeline } = this.#options;
    const { begunAt, caller } = link;
    if (!links.has(link)) return;
    for (const core of [caller, callee]) {
      // A key does not count yet, because the peer is not authenticated (Peer.cpp:1743-1760).
      const { address } = peerOf(core, link);
      const direction = core === caller ? "outbound" : "inbound";
      core.database.peers.heard(address, core.prefers({ address }) ? "preferred" : direction, timeline.now);
    }
    const second = links.between(caller, callee).some((other) => other !== link && !other.doomed);
    if (link.doomed || second || this.#has(caller, callee.key) || this.#has(callee, caller.key))
      this.drop(link);
    else timeline.at(begunAt + handshake, () => this.#authenticate(link, callee));
  }

  #authenticate(link: Link, callee: CoreModel): void {
    const { links, onAuthenticated, onChange, random, timeline } = this.#options;
    const { caller } = link;
    if (!links.has(link)) return;
    caller.database.peers.reset(link.address, timeline.now, random);
    // The callee sends AUTH before it looks at its slots, so each side decides whatever the other does.
    const [byCallee, byCaller] = [this.#accept(callee, link), this.#accept(caller, link)];
    if (!byCaller) caller.refusedOutbound += 1;
    if (!byCallee || !byCaller) this.drop(link);
    else {
      link.authenticatedAt = timeline.now;
      onAuthenticated(link);
      onChange();
    }
  }

  #has(core: CoreModel, key: string): boolean {
    for (const link of this.#options.links.of(core))
      if (link.authenticatedAt !== undefined && peerOf(core, link).key === key) return true;
    return false;
  }

  /**
   * Finds a slot for a peer. With full slots, a preferred peer evicts the first peer, in the order of keys, that is
   * not preferred (PeersList::acceptAuthenticatedPeer, OverlayManagerImpl.cpp:208-275).
   */
  #accept(core: CoreModel, link: Link): boolean {
    const direction = link.caller === core ? "outbound" : "inbound";
    const slots = direction === "outbound" ? core.outboundSlots : core.inboundSlots;
    const free = this.#options.links.slots(core)[direction] < slots;
    if (!core.prefers(peerOf(core, link))) return free && core.options.preferredOnly !== true;
    if (free) return true;
    const [victim] = this.#notPreferred(core, direction).toSorted((a, b) =>
      peerOf(core, a).key < peerOf(core, b).key ? -1 : 1,
    );
    if (victim) this.drop(victim);
    return victim !== undefined;
  }

  #notPreferred(core: CoreModel, direction: "inbound" | "outbound"): readonly Link[] {
    return this.#options.links
      .authenticated(core, direction)
      .filter((link) => !core.prefers(peerOf(core, link)));
  }

  /** OverlayManagerImpl.cpp:742-794. */
  #tick(core: CoreModel): void {
    const { links } = this.#options;
    const { inbound, outbound } = links.slots(core);
    const target = inbound + core.guests === 0 ? uncalledTarget : core.outboundSlots;
    if (core.options.preferredPeers) {
      const replaceable = this.#notPreferred(core, "outbound").length;
      this.#dialKnown(core, "preferred", Math.max(0, target - outbound) + replaceable);
    }
    const dropped = this.#tryOthers(core, outbound >= target) ? 1 : 0;
    const free = Math.max(0, target - outbound + dropped);
    this.#dialKnown(core, "outbound", free);
    this.#dialKnown(core, "inbound", maxOutboundPending);
  }

  /**
   * A Core that stays out of sync and has no free slot drops a random outbound peer that is not preferred, every
   * minute (OverlayManagerImpl.cpp:604-656).
   */
  #tryOthers(core: CoreModel, full: boolean): boolean {
    const { random, timeline } = this.#options;
    const { now } = timeline;
    const since = this.#outOfSync.get(core);
    if (core.tracking?.state(now) !== "Joining SCP") this.#outOfSync.delete(core);
    else if (since === undefined) this.#outOfSync.set(core, now);
    else if (full && now - since > outOfSyncReconnect) {
      this.#outOfSync.set(core, now);
      const outbound = this.#notPreferred(core, "outbound");
      const victim = outbound[Math.floor(random.next() * outbound.length)];
      if (victim) this.drop(victim);
      return victim !== undefined;
    }
    return false;
  }

  /**
   * Core reads `most` adjacent rows from a random place in its table, and only then leaves out the peers that it is
   * connected to (PeerManager::loadRandomPeers, RandomPeerSource::getRandomPeers).
   */
  #dialKnown(core: CoreModel, type: PeerType, most: number): void {
    if (most === 0) return;
    const { links, random, timeline } = this.#options;
    const due = core.database.peers.due(type, timeline.now);
    const offset = due.length > most ? Math.floor(random.next() * (due.length - most + 1)) : 0;
    const picked = due.slice(offset, offset + most).filter((address) => {
      const link = links.find(core, address, timeline.now);
      return !link || (type === "inbound" && link.callee === core);
    });
    while (picked.length > 0) {
      const [address] = picked.splice(Math.floor(random.next() * picked.length), 1);
      if (address !== undefined) this.dial(core, address, type === "inbound");
    }
  }

  #pending(core: CoreModel): number {
    const links = [...this.#options.links.of(core)];
    return links.filter(({ caller, authenticatedAt }) => caller === core && authenticatedAt === undefined)
      .length;
  }
}

/** KNOWN_PEERS and PREFERRED_PEERS enter the table without backoff (OverlayManagerImpl.cpp:453-496). */
function storeConfiguredPeers({ database, options }: CoreModel, now: number): void {
  for (const address of options.knownPeers ?? []) database.peers.configure(address, "outbound", now);
  for (const address of options.preferredPeers ?? []) database.peers.configure(address, "preferred", now);
}

function isBanned(a: CoreModel, b: CoreModel): boolean {
  return a.database.bans.has(b.key) || b.database.bans.has(a.key);
}
