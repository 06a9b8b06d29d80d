import { type AnyPeer, isNamed, type NamedPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import { ownPeerAddress } from "../../core/PeerProbe.ts";
import type { PeerProbes } from "../../core/PeerProbes.ts";
import type { Answer, Question } from "../../core/Question.ts";
import { type PeerTarget, validatorKey } from "./PeerTarget.ts";

interface PeerTargetsOptions {
  readonly probes: PeerProbes;
  readonly clock: Clock;
  readonly settings: Pick<AgentSettings, "pod" | "coreUrl" | "corePeerPort">;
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

function idQuestion(peer: AnyPeer, address: string, passphrase: string): Question {
  return { address, passphrases: [passphrase], validator: validatorKey(peer) };
}

function nameQuestion({ host }: NamedPeer): Question {
  return { address: host, passphrases: [] };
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

function firstAnswer(addresses: readonly string[], answers: readonly Answer[]): PeerTarget["answer"] {
  for (const [index, { hasRecovered = false, id, sinceMs }] of answers.entries()) {
    const address = addresses[index];
    if (address !== undefined && id !== undefined && sinceMs !== undefined)
      return { address, id, since: sinceMs, hasRecovered };
  }
  return undefined;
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
  readonly #probes: PeerProbes;
  /** Core's own peer address: as others see it, and as its agent reaches it. */
  readonly #own: { readonly address: string; readonly peerPort: string };

  constructor(options: PeerTargetsOptions) {
    const { probes, settings } = options;
    this.#options = options;
    this.#probes = probes;
    this.#own = {
      address: `${settings.pod.ip}:${settings.corePeerPort}`,
      peerPort: ownPeerAddress(settings),
    };
  }

  /** Core's own node id. The agent asks for it only while a planned peer is unreached. */
  nodeId(passphrase: string): string | undefined {
    return this.#probes.get("own", this.#ownQuestion(passphrase)).id;
  }

  /** Matches peers with connections, and starts the lookups that this leaves open. */
  update(query: TargetQuery): readonly PeerTarget[] {
    if (this.#probes.isAsking("unreached")) this.#expireFailures(query);
    const byAddress = indexBy(query.connections, ({ address }) => address);
    const targets = this.#match(query, byAddress);
    this.#requestLookups(targets, byAddress, query);
    return targets;
  }

  /** The targets of peers that are planned or may be connected. In a large network, these are few. */
  #match(query: TargetQuery, byAddress: ReadonlyMap<string, CorePeer>): readonly PeerTarget[] {
    const { connections, others, passphrase, planned, podAddresses } = query;
    const ownId = this.nodeId(passphrase);
    const byId = indexBy(connections, ({ id }) => id);
    const isInvolved = (peer: AnyPeer): boolean =>
      planned.has(peer.peerString) ||
      byAddress.has(peer.peerString) ||
      podAddresses.has(peer.peerString) ||
      isNamed(peer);
    return others.filter(isInvolved).map((peer): PeerTarget => {
      const addresses = this.#addressesOf(peer, podAddresses);
      // Usually every peer is found by its address, and no node id is looked up.
      const questions = this.#probes.isAsking("unreached")
        ? addresses.map((address) => idQuestion(peer, address, passphrase))
        : [];
      const answers = questions.map((question) => this.#probes.get("unreached", question));
      const ids = answers.map(({ id }) => id).filter((id) => id !== undefined);
      const problem = this.#nameProblem(peer) ?? answers.find(({ failure }) => failure)?.failure;
      const direct = podAddresses.get(peer.peerString) ?? (peer.external === true ? "" : peer.peerString);
      const [atAddress, withId] = [pick(addresses, byAddress), pick(ids, byId)];
      return {
        peer,
        tenants: [...new Set(query.entriesAt.get(peer.peerString)?.map(tenantOf))],
        planned: planned.has(peer.peerString),
        addresses,
        hasFallback: addresses.length === 2 && addresses[1] === podAddresses.get(peer.peerString),
        answer: firstAnswer(addresses, answers),
        // A pod that Core reaches through a Service may still call from its own address.
        connection: atAddress?.authenticated === true ? atAddress : (withId ?? atAddress),
        nodeId: byAddress.get(direct)?.id || answers[addresses.indexOf(direct)]?.id,
        isSelf: (ownId !== undefined && ids.includes(ownId)) || this.#resolvesToSelf(peer, addresses),
        answers: ids.length > 0 && problem === undefined,
        problem,
        isRechecked:
          problem !== undefined && questions.some((each) => this.#probes.isExpired("unreached", each)),
      };
    });
  }

  /** A new connection at an unlisted address may lead, through a Service, to a peer that did not answer before. */
  #expireFailures({ connections, entriesAt }: TargetQuery): void {
    const now = this.#options.clock.monotonic();
    for (const connection of connections)
      if (isOutbound(connection) && !entriesAt.has(connection.address))
        this.#probes.expireFailures("unreached", now - 1_000 * (connection.ageSeconds ?? Infinity));
  }

  /** Looks up what the plan needs, and no more: others can put any number of names into the list. */
  #requestLookups(
    targets: readonly PeerTarget[],
    byAddress: ReadonlyMap<string, CorePeer>,
    { passphrase, unreached }: TargetQuery,
  ): void {
    const planned = targets.filter((target) => target.planned);
    this.#probes.want(
      "names",
      targets
        // The addresses of static peers are always needed, so that none is dropped.
        .filter((target) => target.planned || target.peer.nodeType === "External")
        .map(({ peer }) => peer)
        .filter(isNamed)
        .map(nameQuestion),
    );
    // An answer outlasts a pending handshake, which may well end in a refusal.
    const isFound = (address: string): boolean => byAddress.get(address)?.authenticated === true;
    const unfound = planned.filter(({ addresses }) => !addresses.some(isFound));
    const asked = unfound.flatMap(({ addresses, hasFallback = false, peer }) =>
      addresses
        .map((address) => idQuestion(peer, address, passphrase))
        // A fallback is not dialed before it answers.
        .filter(
          (question) =>
            (hasFallback ? addresses : [question.address]).some((each) => unreached.has(each)) ||
            this.#probes.get("unreached", question).id !== undefined,
        ),
    );
    this.#probes.want("unreached", asked);
    this.#probes.want("own", asked.length > 0 ? [this.#ownQuestion(passphrase)] : []);
  }

  #ownQuestion(passphrase: string): Question {
    return { address: this.#own.peerPort, passphrases: [passphrase] };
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

  #resolved(peer: NamedPeer): readonly string[] {
    return (this.#probes.get("names", nameQuestion(peer)).ips ?? []).map((ip) => `${ip}:${peer.port}`);
  }

  #resolvesToSelf(peer: AnyPeer, addresses: readonly string[]): boolean {
    return isNamed(peer) && addresses.length === 0 && this.#resolved(peer).length > 0;
  }

  #nameProblem(peer: AnyPeer): string | undefined {
    return isNamed(peer) ? this.#probes.get("names", nameQuestion(peer)).failure : undefined;
  }
}
