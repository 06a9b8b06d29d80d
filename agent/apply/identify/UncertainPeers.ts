import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { NetworkProbes, NetworkQuestion } from "../../core/NetworkProbes.ts";
import type { Exclusions } from "../choose/assessPeering.ts";
import type { PeerTarget } from "./PeerTarget.ts";

/** A peer whose Core has never answered, and why. */
export interface SilentPeer {
  readonly peer: AnyPeer;
  readonly detail: string;
}

interface UncertainQuery {
  /** The entries that don't say whether they are on Core's network, by peerString. */
  readonly uncertain: ReadonlyMap<string, AnyPeer>;
  readonly targets: readonly PeerTarget[];
  /** The pods' own addresses by peerString, where others are advertised. */
  readonly podAddresses: ReadonlyMap<string, string>;
  readonly connections: readonly CorePeer[];
  /** Core's own passphrase. */
  readonly passphrase: string;
  /** The addresses that Core failed to connect to. */
  readonly unreached: ReadonlySet<string>;
}

interface Asked {
  readonly peer: AnyPeer;
  /** An address with a new owner, or a Core with another passphrase, needs a new answer. */
  readonly key: string;
}

/**
 * Decides which of the uncertain peers are on Core's network. The plan treats all of them as members at first. Only
 * those that it picks are asked, so an agent asks about as many peers as it dials. A peer is dialed once its Core has
 * answered for this network. Any other peer leaves the plan, which picks the next one, and is asked again later.
 */
export class UncertainPeers {
  readonly #probes: NetworkProbes;
  #asked: ReadonlyMap<string, Asked> = new Map();

  constructor(probes: NetworkProbes) {
    this.#probes = probes;
  }

  /** The peers that have not answered for Core's network. */
  excluded(): Exclusions {
    const excluded = new Map<string, "elsewhere" | "slow" | "silent">();
    for (const [peerString, { key }] of this.#asked) {
      const answer = this.#probes.get(key);
      if (answer && answer.is !== "on") excluded.set(peerString, answer.is);
    }
    return excluded;
  }

  silent(): readonly SilentPeer[] {
    return [...this.#asked.values()].flatMap(({ key, peer }) => {
      const answer = this.#probes.get(key);
      return answer?.is === "silent" ? [{ peer, detail: answer.detail }] : [];
    });
  }

  /** Starts the probes that the plan needs. Returns the targets with only the proven members planned. */
  admit(query: UncertainQuery): readonly PeerTarget[] {
    const { targets, uncertain } = query;
    if (uncertain.size + this.#asked.size === 0) return targets;
    this.#requestProbes(query);
    return targets.map((target) => {
      const asked = this.#asked.get(target.peer.peerString);
      const isOpen = target.planned && asked !== undefined && this.#probes.get(asked.key)?.is !== "on";
      return isOpen ? { ...target, planned: false, isAwaited: true } : target;
    });
  }

  #requestProbes({
    connections,
    targets,
    unreached,
    passphrase,
    podAddresses,
    uncertain,
  }: UncertainQuery): void {
    const planned = new Map(
      targets.filter((each) => each.planned).map((each) => [each.peer.peerString, each]),
    );
    const connected = new Set(
      connections.flatMap(({ address, authenticated }) => (authenticated ? address : [])),
    );
    const asked = new Map<string, Asked>();
    const questions = new Map<string, NetworkQuestion>();
    const proven: string[] = [];
    for (const peerString of new Set([...planned.keys(), ...this.#asked.keys()])) {
      const peer = uncertain.get(peerString);
      if (!peer) continue;
      const address = podAddresses.get(peerString) ?? peerString;
      const key = `${peer.namespace}/${peer.name} ${address} ${passphrase}`;
      const target = planned.get(peerString);
      // Core completes a handshake only within its network.
      const isProven = connected.has(address) || target?.connection?.authenticated === true;
      const isMember = this.#probes.get(key)?.is === "on";
      const needsRecheck = target?.addresses.some((each) => unreached.has(each)) === true;
      asked.set(peerString, { peer, key });
      questions.set(key, {
        address,
        passphrases: [passphrase],
        isSettled: isProven || (isMember && !needsRecheck),
      });
      if (isProven) proven.push(key);
    }
    this.#asked = asked;
    this.#probes.want(questions);
    for (const key of proven) this.#probes.confirm(key, passphrase);
  }
}
