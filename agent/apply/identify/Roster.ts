import { type AnyPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { PeerProbes } from "../../core/PeerProbes.ts";
import type { Question } from "../../core/Question.ts";
import type { Peering } from "../choose/assessPeering.ts";
import { ringDistance } from "../choose/planDialing.ts";
import { lowestRanked } from "../choose/rendezvous.ts";
import type { CoreObservation } from "../observe/observeCore.ts";
import { validatorKey } from "./PeerTarget.ts";
import { assessQuorumNeed, needsRoom, type QuorumNeed } from "./quorumNeed.ts";

/** What a listed validator is to Core's quorum. */
export interface Standing {
  /** It is in another namespace, and not known to be in Core's quorum set. */
  readonly isLastResort: boolean;
  /** Its Core did not answer the last question. */
  readonly isSilent: boolean;
  /** When its Core answered after it had been silent, in monotonic milliseconds. */
  readonly recoveredAtMs: number | undefined;
}

/** The listed validators, compared with Core's quorum set. */
export interface RosterView {
  readonly need: QuorumNeed;
  /** The plan. If Core needs room, validators that matter to its quorum replace those that don't. */
  readonly planned: readonly AnyPeer[];
  /** By peerString. Empty if the quorum is all listed, because no dial then has to make way for another. */
  readonly standings: ReadonlyMap<string, Standing>;
  /** The node ids that validators are known by, or claim, by peerString. */
  readonly nodeIds: ReadonlyMap<string, string>;
}

interface RosterOptions {
  readonly probes: PeerProbes;
  readonly settings: Pick<AgentSettings, "pod" | "reload">;
}

interface Identity {
  readonly id: string;
  readonly isProven: boolean;
}

interface Entry {
  readonly peer: AnyPeer;
  readonly question: Question;
  /** A planned peer of an unknown network is asked for that network anyway, and answers with its node id. */
  readonly topic: "networks" | "roster";
  readonly isConnected: boolean;
  readonly identity: Identity | undefined;
}

/** The most validators beyond its plan that an agent asks. Others can put any number of entries into the list. */
const maxAsked = 64;

const noStandings: ReadonlyMap<string, Standing> = new Map();

/** An identity outlasts a move of the pod and a restart of either Core. */
function identityKey(peer: AnyPeer): string {
  return `${validatorKey(peer)} ${peer.pod ?? ""}`;
}

/**
 * Finds out whether Core's quorum set is all listed. The list has no node ids, so they come from Core's connections.
 * While a member is unaccounted for, the agent also asks each unconnected validator until it has answered once.
 */
export class Roster {
  readonly #options: RosterOptions;
  #identities: ReadonlyMap<string, Identity> = new Map();
  readonly #candidates = new Memo<readonly AnyPeer[]>();

  constructor(options: RosterOptions) {
    this.#options = options;
  }

  /** Records the node ids that are known now, and starts the questions for the others. */
  update(peering: Peering, core: CoreObservation): RosterView {
    const { probes, settings } = this.#options;
    if (peering.obstacle || settings.reload === "off") {
      probes.want("roster", []);
      return { need: "listed", planned: peering.planned, standings: noStandings, nodeIds: new Map() };
    }
    const entries = this.#entries(peering, core);
    const known = entries.flatMap(({ identity, peer }) =>
      identity ? [[identityKey(peer), identity] as const] : [],
    );
    this.#identities = new Map(known);
    const nodeIds = new Map(
      entries.flatMap(({ identity, peer }) => (identity ? [[peer.peerString, identity.id]] : [])),
    );
    const awaited = [...(peering.basis?.excluded?.values() ?? [])].filter((why) => why !== "elsewhere");
    const need = assessQuorumNeed(core.quorum, {
      claimed: new Set(known.map(([, { id }]) => id)),
      proven: new Set(known.flatMap(([, { id, isProven }]) => (isProven ? id : []))),
      unidentified: peering.others.length - known.length + awaited.length,
    });
    if (need === "listed") {
      probes.want("roster", []);
      return { need, planned: peering.planned, standings: noStandings, nodeIds };
    }
    const standings = new Map(entries.map((entry) => [entry.peer.peerString, this.#standingOf(entry, core)]));
    const planned = needsRoom(need) ? promote(peering.planned, entries, standings) : peering.planned;
    const isEager = ({ peer }: Entry): boolean =>
      needsRoom(need) && planned.includes(peer) && standings.get(peer.peerString)?.isLastResort === false;
    const unconnected = entries.filter(({ isConnected, topic }) => !isConnected && topic === "roster");
    probes.want(
      "roster",
      unconnected.map((entry) => ({
        ...entry.question,
        isEager: isEager(entry),
        // One node id is enough. A Core of another network may be corrected in place.
        isSettled: probes.get("roster", entry.question).id !== undefined,
      })),
    );
    return { need, planned, standings, nodeIds };
  }

  /** Only the administrator names static peers. */
  /** The planned peers, then the nearest on the ring, trusted ones first. */
  #rank({ others, planned, self }: Pick<Peering, "others" | "planned" | "self">): readonly AnyPeer[] {
    if (planned.length === others.length) return planned;
    const distanceOf = ringDistance(self);
    const rankOf = (peer: AnyPeer): number => distanceOf(peer) + (this.#isTrusted(peer) ? 0 : 2 ** 32);
    const nearest = lowestRanked(others, maxAsked, rankOf, () => 1);
    const addresses = new Set(planned.map(({ peerString }) => peerString));
    return [...planned, ...nearest.filter(({ peerString }) => !addresses.has(peerString))];
  }

  #isTrusted(peer: AnyPeer): boolean {
    const isOwn = peer.cluster === undefined && tenantOf(peer) === this.#options.settings.pod.namespace;
    return isOwn || peer.nodeType === "External";
  }

  /** The candidates, and any other listed validator that Core is connected to. */
  #entries(peering: Peering, { connections }: CoreObservation): readonly Entry[] {
    const { basis, chosen, entriesAt, others, planned, self, uncertain } = peering;
    const ids = new Map(
      connections.flatMap(({ address, authenticated, id }) =>
        authenticated && id !== "" ? [[address, id]] : [],
      ),
    );
    const connected = [...ids.keys()].flatMap((address) => entriesAt.get(address)?.[0] ?? []);
    const peers = new Map(
      [
        ...connected,
        ...this.#candidates.get(this, [others, planned, self], () => this.#rank({ others, planned, self })),
      ].map((peer) => [peer.peerString, peer]),
    );
    return [...peers.values()].map((peer) => {
      const address = chosen?.podAddresses?.get(peer.peerString) ?? peer.peerString;
      const question = { address, passphrases: [basis?.passphrase ?? ""], validator: validatorKey(peer) };
      const id = ids.get(address) ?? ids.get(peer.peerString);
      const topic = uncertain.has(peer.peerString) && planned.includes(peer) ? "networks" : "roster";
      const identity = id === undefined ? this.#identityOf(peer, topic, question) : { id, isProven: true };
      return { peer, question, topic, isConnected: id !== undefined, identity };
    });
  }

  #identityOf(peer: AnyPeer, topic: Entry["topic"], question: Question): Identity | undefined {
    const before = this.#identities.get(identityKey(peer));
    const { id } = this.#options.probes.get(topic, question);
    return id === undefined || id === before?.id ? before : { id, isProven: this.#isTrusted(peer) };
  }

  #standingOf({ identity, peer, question, topic }: Entry, { quorum }: CoreObservation): Standing {
    const { failure, hasRecovered, sinceMs } = this.#options.probes.get(topic, question);
    const isMember = identity !== undefined && quorum?.members.has(identity.id) === true;
    return {
      isLastResort: !isMember && !this.#isTrusted(peer),
      isSilent: failure !== undefined,
      recoveredAtMs: hasRecovered && sinceMs,
    };
  }
}

/** A plan of the same size, in which last resorts have made way for other validators that have answered. */
function promote(
  planned: readonly AnyPeer[],
  entries: readonly Entry[],
  standings: RosterView["standings"],
): readonly AnyPeer[] {
  const isLastResort = ({ peerString }: AnyPeer): boolean => standings.get(peerString)?.isLastResort ?? true;
  const spares = entries.flatMap(({ identity, peer }) =>
    identity && !isLastResort(peer) && !planned.includes(peer) ? peer : [],
  );
  const ranked = [
    ...planned.filter((peer) => !isLastResort(peer)),
    ...spares,
    ...planned.filter(isLastResort),
  ];
  return ranked.slice(0, planned.length);
}
