import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { PeerProbes } from "../../core/PeerProbes.ts";
import type { Answer, Question } from "../../core/Question.ts";
import type { Exclusions } from "../choose/assessPeering.ts";
import { type PeerTarget, validatorKey } from "./PeerTarget.ts";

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
  /** Core needs room, so a validator that starts should be called before its own agent dials. */
  readonly isEager: boolean;
}

interface Asked {
  readonly peer: AnyPeer;
  readonly question: Question;
}

/** Undefined for a member of the network, and before the first answer. */
function exclusionOf(answer: Answer): "elsewhere" | "slow" | "silent" | undefined {
  if (answer.passphrase !== undefined) return undefined;
  if (answer.isElsewhere) return "elsewhere";
  if (answer.failure !== undefined) return "silent";
  return answer.isSlow ? "slow" : undefined;
}

/**
 * Decides which of the uncertain peers are on Core's network. The plan treats all of them as members at first. Only
 * those that it picks are asked, so an agent asks about as many peers as it dials. A peer is dialed once its Core has
 * answered for this network. Any other peer leaves the plan, which picks the next one, and is asked again later.
 */
export class UncertainPeers {
  readonly #probes: PeerProbes;
  #asked: ReadonlyMap<string, Asked> = new Map();

  constructor(probes: PeerProbes) {
    this.#probes = probes;
  }

  /** The peers that have not answered for Core's network. */
  excluded(): Exclusions {
    const excluded = new Map<string, "elsewhere" | "slow" | "silent">();
    for (const [peerString, { question }] of this.#asked) {
      const why = exclusionOf(this.#probes.get("networks", question));
      if (why !== undefined) excluded.set(peerString, why);
    }
    return excluded;
  }

  silent(): readonly SilentPeer[] {
    return [...this.#asked.values()].flatMap(({ peer, question }) => {
      const answer = this.#probes.get("networks", question);
      return exclusionOf(answer) === "silent" ? [{ peer, detail: answer.failure ?? "" }] : [];
    });
  }

  /** Starts the probes that the plan needs. Returns the targets with only the proven members planned. */
  admit(query: UncertainQuery): readonly PeerTarget[] {
    const { targets, uncertain } = query;
    if (uncertain.size + this.#asked.size === 0) return targets;
    this.#requestProbes(query);
    return targets.map((target) => {
      const asked = this.#asked.get(target.peer.peerString);
      const isOpen = target.planned && asked !== undefined && !this.#isMember(asked.question);
      return isOpen ? { ...target, planned: false, isAwaited: true } : target;
    });
  }

  #isMember(question: Question): boolean {
    return this.#probes.get("networks", question).passphrase !== undefined;
  }

  #requestProbes(query: UncertainQuery): void {
    const { connections, isEager, passphrase, podAddresses, targets, uncertain, unreached } = query;
    const planned = new Map(
      targets.filter((each) => each.planned).map((each) => [each.peer.peerString, each]),
    );
    const connected = new Set(
      connections.flatMap(({ address, authenticated }) => (authenticated ? address : [])),
    );
    const asked = new Map<string, Asked>();
    const proven: Question[] = [];
    for (const peerString of new Set([...planned.keys(), ...this.#asked.keys()])) {
      const peer = uncertain.get(peerString);
      if (!peer) continue;
      const address = podAddresses.get(peerString) ?? peerString;
      const question = { address, passphrases: [passphrase], validator: validatorKey(peer) };
      const target = planned.get(peerString);
      // Core completes a handshake only within its network.
      const isProven = connected.has(address) || target?.connection?.authenticated === true;
      const isMember = this.#isMember(question);
      const needsRecheck = target?.addresses.some((each) => unreached.has(each)) === true;
      const isSettled = isProven || (isMember && !needsRecheck);
      asked.set(peerString, { peer, question: { ...question, isSettled, isEager } });
      if (isProven && !isMember) proven.push(question);
    }
    this.#asked = asked;
    this.#probes.want(
      "networks",
      [...asked.values()].map(({ question }) => question),
    );
    for (const question of proven) this.#probes.confirm("networks", question, { passphrase });
  }
}
