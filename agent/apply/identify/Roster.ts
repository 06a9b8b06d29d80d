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
import { assessQuorumNeed, needsRoom, type QuorumAssessment } from "./quorumNeed.ts";

/** What a listed validator is to Core's quorum. */
export interface Standing {
  /** Its node id is in Core's quorum set. */
  readonly isMember: boolean;
  /** It is a member only by another tenant's word. */
  readonly isUnproven: boolean;
  /** It is in another namespace, and not known to be in Core's quorum set. */
  readonly isStranger: boolean;
  /** Its Core did not answer the last question. */
  readonly isSilent: boolean;
  /** When its Core answered after it had been silent, in monotonic milliseconds. */
  readonly recoveredAtMs: number | undefined;
}

/** The listed validators, compared with Core's quorum set. */
export interface RosterView extends QuorumAssessment {
  /** The plan, with the validators that matter to Core's quorum. */
  readonly planned: readonly AnyPeer[];
  /** By peerString. Empty if every member is listed, because no dial then has to make way for another. */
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

const allListed = { need: "listed", hasUnlisted: false, standings: new Map<string, Standing>() } as const;

/** An identity outlasts a move of the pod and a restart of either Core. */
function identityKey(peer: AnyPeer): string {
  return `${validatorKey(peer)} ${peer.pod ?? ""}`;
}

/**
 * Finds the listed members of Core's quorum set. The list has no node ids, so they come from Core's connections.
 * While a member is unaccounted for, the agent also asks each unconnected validator until it has answered once.
 */
export class Roster {
  readonly #options: RosterOptions;
  #identities: ReadonlyMap<string, Identity> = new Map();
  /** The tenants with a claim that Core's handshake has refuted. Their claims don't count until Core restarts. */
  readonly #refuted = new Set<string>();
  readonly #candidates = new Memo<readonly AnyPeer[]>();

  constructor(options: RosterOptions) {
    this.#options = options;
  }

  /** Records the node ids that are known now, and starts the questions for the others. */
  update(peering: Peering, core: CoreObservation): RosterView {
    const { probes, settings } = this.#options;
    if (core.hasRestarted) this.#refuted.clear();
    if (peering.obstacle || settings.reload === "off") {
      probes.want("roster", []);
      return { ...allListed, planned: peering.planned, nodeIds: new Map() };
    }
    const entries = this.#entries(peering, core);
    for (const entry of entries) if (this.#isRefuted(entry, core)) this.#refuted.add(tenantOf(entry.peer));
    const known = entries.flatMap(({ identity, peer }) =>
      identity ? [[identityKey(peer), identity] as const] : [],
    );
    this.#identities = new Map(known);
    const nodeIds = new Map(
      entries.flatMap(({ identity, peer }) => (identity ? [[peer.peerString, identity.id]] : [])),
    );
    const awaited = [...(peering.basis?.excluded?.values() ?? [])].filter((why) => why !== "elsewhere");
    const idsOf = (test: (entry: Entry) => boolean): ReadonlySet<string> =>
      new Set(entries.filter(test).flatMap((entry) => this.#believedId(entry) ?? []));
    const { hasUnlisted, need } = assessQuorumNeed(core.quorum, {
      claimed: idsOf(() => true),
      answering: idsOf((entry) => !this.#isSilent(entry)),
      proven: idsOf(({ identity }) => identity?.isProven === true),
      unidentified: peering.others.length - known.length + awaited.length,
    });
    if (need === "listed") {
      probes.want("roster", []);
      return { ...allListed, planned: peering.planned, nodeIds };
    }
    const standings = new Map(entries.map((entry) => [entry.peer.peerString, this.#standingOf(entry, core)]));
    // The budget limits the dials of a Core that needs room, so its plan may be longer.
    const ranked = promote(peering, entries, standings);
    const planned = needsRoom(need) ? ranked : ranked.slice(0, peering.planned.length);
    // A silent validator of any namespace may be the member that an unhealthy Core lacks.
    const isEager = ({ peer }: Entry): boolean =>
      needsRoom(need) &&
      planned.includes(peer) &&
      (peering.health.verdict !== "healthy" || standings.get(peer.peerString)?.isStranger === false);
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
    return { need, hasUnlisted, planned, standings, nodeIds };
  }

  /** The planned peers, then the nearest on the ring, trusted ones first. */
  #rank({ others, planned, self }: Pick<Peering, "others" | "planned" | "self">): readonly AnyPeer[] {
    if (planned.length === others.length) return planned;
    const distanceOf = ringDistance(self);
    const rankOf = (peer: AnyPeer): number => distanceOf(peer) + (this.#isTrusted(peer) ? 0 : 2 ** 32);
    const nearest = lowestRanked(others, maxAsked, rankOf, () => 1);
    const addresses = new Set(planned.map(({ peerString }) => peerString));
    return [...planned, ...nearest.filter(({ peerString }) => !addresses.has(peerString))];
  }

  /** Only the administrator names static peers. */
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

  /** True if the validator has answered as a member, and Core has found another node id at the same address. */
  #isRefuted({ identity, isConnected, question, topic }: Entry, { quorum }: CoreObservation): boolean {
    const { id } = this.#options.probes.get(topic, question);
    return isConnected && id !== undefined && id !== identity?.id && quorum?.members.has(id) === true;
  }

  #believedId({ identity, peer }: Entry): string | undefined {
    return identity?.isProven === true || !this.#refuted.has(tenantOf(peer)) ? identity?.id : undefined;
  }

  #isSilent({ isConnected, question, topic }: Entry): boolean {
    return !isConnected && this.#options.probes.get(topic, question).failure !== undefined;
  }

  #standingOf(entry: Entry, { quorum }: CoreObservation): Standing {
    const { hasRecovered, sinceMs } = this.#options.probes.get(entry.topic, entry.question);
    const isMember = quorum?.members.has(this.#believedId(entry) ?? "") === true;
    return {
      isMember,
      isUnproven: isMember && entry.identity?.isProven === false,
      isStranger: !isMember && !this.#isTrusted(entry.peer),
      isSilent: this.#isSilent(entry),
      recoveredAtMs: hasRecovered && sinceMs,
    };
  }
}

/** The plan, with up to as many identified validators ahead of its strangers: members first, in the order of the ring. */
function promote(
  { planned, self }: Peering,
  entries: readonly Entry[],
  standings: RosterView["standings"],
): readonly AnyPeer[] {
  const isStranger = ({ peerString }: AnyPeer): boolean => standings.get(peerString)?.isStranger ?? true;
  const distanceOf = ringDistance(self);
  const rankOf = (peer: AnyPeer): number =>
    distanceOf(peer) + (standings.get(peer.peerString)?.isMember === true ? 0 : 2 ** 32);
  const spares = entries.flatMap(({ identity, peer }) =>
    identity && !isStranger(peer) && !planned.includes(peer) ? peer : [],
  );
  return [
    ...planned.filter((peer) => !isStranger(peer)),
    ...spares.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, planned.length),
    ...planned.filter(isStranger),
  ];
}

/** The node ids of the listed validators. Another tenant's claim does not make an outside member one of them. */
export function listedIds(
  { nodeIds, standings }: RosterView,
  { quorum }: CoreObservation,
): ReadonlySet<string> {
  const listed = [...nodeIds].filter(([peerString, id]) => {
    const { isStranger = false, isUnproven = false } = standings.get(peerString) ?? {};
    return quorum?.members.has(id) !== true || !(isStranger || isUnproven);
  });
  return new Set(listed.map(([, id]) => id));
}
