import { addressFault } from "../../../lib/contract/ipv4.ts";
import { type AnyPeer, isNamed, type NamedPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { PeerProbe } from "../../core/PeerProbe.ts";
import { Lookups } from "./Lookups.ts";
import type { PeerTarget } from "./PeerTarget.ts";

interface PeerTargetsOptions {
  readonly probe: PeerProbe;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: Pick<AgentSettings, "pod" | "coreUrl" | "corePeerPort" | "loopbackPeers">;
  /** An address or a node id became known. */
  readonly onChange: () => void;
}

interface TargetQuery {
  /** Possible peers of Core, one per peerString. */
  readonly others: readonly AnyPeer[];
  /** The entries for each of them, by peerString. */
  readonly entriesAt: ReadonlyMap<string, readonly AnyPeer[]>;
  /** The peerStrings of the planned peers. */
  readonly planned: ReadonlySet<string>;
  /** The pods' own addresses by peerString, where others are advertised. */
  readonly podAddresses: ReadonlyMap<string, string>;
  readonly connections: readonly CorePeer[];
  /** Core's own passphrase. */
  readonly passphrase: string;
  /** The addresses that Core failed to connect to. */
  readonly unreached: ReadonlySet<string>;
}

/** Names are resolved every minute. In milliseconds. */
const names = { refresh: 60_000, retry: { initial: 1_000, maximum: 60_000 } };

/** A Core keeps its node id unless it is replaced. In milliseconds. */
const ids = { refresh: 600_000, retry: { initial: 5_000, maximum: 600_000 } };

/** The key under which a peer's node id is looked up: an address with a new owner is looked up again. */
function idKey({ name, namespace }: AnyPeer, address: string): string {
  return `${namespace}/${name} ${address}`;
}

/** Authenticated connections go before pending ones. */
function indexBy(
  connections: readonly CorePeer[],
  keyOf: (peer: CorePeer) => string,
): ReadonlyMap<string, CorePeer> {
  const index = new Map<string, CorePeer>();
  for (const connection of connections) {
    const key = keyOf(connection);
    if (key !== "" && (connection.authenticated || !index.has(key))) index.set(key, connection);
  }
  return index;
}

/** The first authenticated connection under one of these keys, otherwise a pending one. */
function pick(keys: readonly string[], index: ReadonlyMap<string, CorePeer>): CorePeer | undefined {
  let pending: CorePeer | undefined;
  for (const key of keys) {
    const connection = index.get(key);
    if (connection?.authenticated) return connection;
    pending ??= connection;
  }
  return pending;
}

/**
 * Finds Core's connection with each peer. A peer is usually connected under its address, but
 *
 * - a name has several addresses, which may change;
 * - behind NAT, or on its node's network, a peer calls from an address that no list has. Core refuses a second
 *   connection with the same node, so it can never be dialed. If a planned peer can't be reached, the agent therefore
 *   asks its address for the node id, and looks for that among Core's connections.
 */
export class PeerTargets {
  readonly #options: PeerTargetsOptions;
  readonly #names: Lookups<readonly string[]>;
  readonly #ids: Lookups<string>;
  /** Core's own peer address: as others see it, and as its agent reaches it. */
  readonly #own: { readonly address: string; readonly peerPort: string };
  #passphrase = "";

  constructor(options: PeerTargetsOptions) {
    const { probe, settings } = options;
    this.#options = options;
    this.#own = {
      address: `${settings.pod.ip}:${settings.corePeerPort}`,
      peerPort: `${new URL(settings.coreUrl).hostname}:${settings.corePeerPort}`,
    };
    this.#names = new Lookups({
      ...options,
      ...names,
      lookUp: (host, signal) => this.#resolve(host, signal),
    });
    this.#ids = new Lookups({
      ...options,
      ...ids,
      lookUp: (key, signal) => probe.identify(key.slice(key.lastIndexOf(" ") + 1), this.#passphrase, signal),
    });
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#names.run(signal), this.#ids.run(signal)]);
  }

  /** Core's own node id. The agent asks for it only while a planned peer is unreached. */
  get nodeId(): string | undefined {
    return this.#ids.get(this.#own.peerPort).value;
  }

  /** The targets of peers that are planned or may be connected. In a large network, these are few. */
  find(query: TargetQuery): readonly PeerTarget[] {
    const { connections, others, passphrase, planned, podAddresses } = query;
    this.#passphrase = passphrase;
    if (!this.#ids.isEmpty) this.#expireFailures(query);
    const byAddress = indexBy(connections, ({ address }) => address);
    const byId = indexBy(connections, ({ id }) => id);
    const isInvolved = (peer: AnyPeer): boolean =>
      planned.has(peer.peerString) ||
      byAddress.has(peer.peerString) ||
      podAddresses.has(peer.peerString) ||
      isNamed(peer);
    const targets = others.filter(isInvolved).map((peer): PeerTarget => {
      const addresses = this.#addressesOf(peer, podAddresses);
      // Usually every peer is found by its address, and no node id is looked up.
      const answers = this.#ids.isEmpty
        ? []
        : addresses.map((address) => this.#ids.get(idKey(peer, address)));
      const ids = answers.map(({ value }) => value).filter((id) => id !== undefined);
      const problem = this.#nameProblem(peer) ?? answers.find(({ failure }) => failure)?.failure;
      const answering = answers.findIndex(({ failure, value }) => value !== undefined && !failure);
      const [address, id] = [addresses[answering], answers[answering]?.value];
      const direct = podAddresses.get(peer.peerString) ?? (peer.external === true ? "" : peer.peerString);
      const [atAddress, withId] = [pick(addresses, byAddress), pick(ids, byId)];
      return {
        peer,
        tenants: [...new Set(query.entriesAt.get(peer.peerString)?.map(tenantOf))],
        planned: planned.has(peer.peerString),
        addresses,
        hasFallback: addresses.length === 2 && addresses[1] === podAddresses.get(peer.peerString),
        answer:
          address === undefined || id === undefined
            ? undefined
            : { address, id, since: this.#ids.since(idKey(peer, address)) },
        // A pod that Core reaches through a Service may still call from its own address.
        connection: atAddress?.authenticated === true ? atAddress : (withId ?? atAddress),
        nodeId: byAddress.get(direct)?.id || answers[addresses.indexOf(direct)]?.value,
        isSelf: this.#isSelf(peer, addresses, ids),
        answers: ids.length > 0 && problem === undefined,
        problem,
        isRechecked:
          problem !== undefined && addresses.some((each) => this.#ids.isExpired(idKey(peer, each))),
      };
    });
    this.#requestLookups(targets, byAddress, query.unreached);
    return targets;
  }

  /** A new connection at an unlisted address may lead, through a Service, to a peer that did not answer before. */
  #expireFailures({ connections, entriesAt }: TargetQuery): void {
    const now = this.#options.clock.monotonic();
    for (const connection of connections)
      if (isOutbound(connection) && !entriesAt.has(connection.address))
        this.#ids.expireFailures(now - 1_000 * (connection.ageSeconds ?? Infinity));
  }

  /** Looks up what the plan needs, and no more: others can put any number of names into the list. */
  #requestLookups(
    targets: readonly PeerTarget[],
    byAddress: ReadonlyMap<string, CorePeer>,
    unreached: ReadonlySet<string>,
  ): void {
    const planned = targets.filter((target) => target.planned);
    this.#names.want(
      targets
        // The addresses of static peers are always needed, so that none is dropped.
        .filter((target) => target.planned || target.peer.nodeType === "External")
        .map(({ peer }) => peer)
        .filter(isNamed)
        .map(({ host }) => host),
    );
    // An answer outlasts a pending handshake, which may well end in a refusal.
    const isFound = (address: string): boolean => byAddress.get(address)?.authenticated === true;
    const unfound = planned.filter(({ addresses }) => !addresses.some(isFound));
    const asked = unfound.flatMap(({ addresses, hasFallback = false, peer }) =>
      addresses
        // A fallback is not dialed before it answers.
        .filter(
          (address) =>
            (hasFallback ? addresses : [address]).some((each) => unreached.has(each)) ||
            this.#ids.get(idKey(peer, address)).value !== undefined,
        )
        .map((address) => idKey(peer, address)),
    );
    this.#ids.want(asked.length > 0 ? [...asked, this.#own.peerPort] : []);
  }

  /**
   * The advertised address comes first: Core may prefer it (PREFERRED_PEERS, or the ADDRESS of a validator of its home
   * domain), and drops other connections at will. With another port than the pod's, no preference holds, because Core
   * files a connection under the port that the peer announces (Peer::recvHello in src/overlay/Peer.cpp, v27.1.0).
   */
  #addressesOf(peer: AnyPeer, podAddresses: ReadonlyMap<string, string>): readonly string[] {
    const advertised = isNamed(peer) ? this.#resolved(peer) : [peer.peerString];
    const pod = podAddresses.get(peer.peerString);
    const isPreferable = pod?.endsWith(`:${peer.port}`) === true;
    const all = pod === undefined ? advertised : isPreferable ? [...advertised, pod] : [pod, ...advertised];
    return all.filter((address) => address !== this.#own.address);
  }

  #resolved({ host, port }: NamedPeer): readonly string[] {
    return (this.#names.get(host).value ?? []).map((ip) => `${ip}:${port}`);
  }

  #isSelf(peer: AnyPeer, addresses: readonly string[], ids: readonly string[]): boolean {
    if (this.nodeId !== undefined && ids.includes(this.nodeId)) return true;
    return isNamed(peer) && addresses.length === 0 && this.#resolved(peer).length > 0;
  }

  #nameProblem(peer: AnyPeer): string | undefined {
    return isNamed(peer) ? this.#names.get(peer.host).failure : undefined;
  }

  async #resolve(host: string, signal: AbortSignal): Promise<readonly string[]> {
    const { probe, settings } = this.#options;
    const found = await probe.resolve(host, signal);
    const faults = found.map((ip) => addressFault(ip, settings.loopbackPeers));
    const usable = found.filter((_ip, index) => faults[index] === undefined);
    if (usable.length === 0) throw new Error(faults[0] ?? "it has no IPv4 address");
    return usable;
  }
}
