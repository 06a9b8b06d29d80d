import { type AnyPeer, type Peer, tenantOf } from "../../../lib/contract/Peer.ts";
import { byAddress } from "./peersOfNetwork.ts";
import { hashText, lowestRanked, pairScore } from "./rendezvous.ts";

export type Identity = Pick<Peer, "cluster" | "namespace" | "name">;

export interface DialingInput {
  /** The agent's own entry. */
  readonly self: Identity;
  /** All other peers on its network. Several namespaces may list the same address. */
  readonly others: readonly AnyPeer[];
  /** Core's outbound slots, 8 by default (TARGET_PEER_CONNECTIONS in Config::Config, v27.1.0). */
  readonly maxDialed: number;
}

interface Candidate {
  readonly peer: AnyPeer;
  readonly hash: number;
}

/** Up to this size, no validator can be dialed by more than 40 others. */
const smallNetwork = 41;

/** Maximum dials per validator in a larger network; see planDialing. */
const maxSparse = 12;

function keyOf({ cluster, namespace, name }: Identity): string {
  return `${cluster === undefined ? "" : `${cluster}/`}${namespace}/${name}`;
}

/** The number of different addresses, counted up to `most`. */
function countAddresses(peers: readonly AnyPeer[], most: number): number {
  const addresses = new Set<string>();
  for (const { peerString } of peers) if (addresses.add(peerString).size === most) break;
  return addresses.size;
}

/** Validators of other clusters may have the same names. */
function hashOf({ cluster, namespace, name }: Identity): number {
  return hashText(name, hashText(namespace, cluster === undefined ? undefined : hashText(cluster)));
}

/** Returns how far clockwise from this validator a peer lies on the ring of hashes. */
export function ringDistance(self: Identity): (peer: Identity) => number {
  const own = hashOf(self);
  return (peer) => (hashOf(peer) - own) >>> 0;
}

/** Breaks ties between equal hashes. */
function compareKeys({ peer: a }: Candidate, { peer: b }: Candidate): number {
  const [keyA, keyB] = [`${keyOf(a)} ${a.peerString}`, `${keyOf(b)} ${b.peerString}`];
  return keyA < keyB ? -1 : 1;
}

/**
 * Static peers are not on the ring, because they run no agent that dials the next peer. Each cluster has a ring of its own, because
 * each cluster names the others differently.
 */
function isOnRing({ peer }: Candidate): boolean {
  return peer.nodeType !== "External" && peer.cluster === undefined;
}

/** The next peer clockwise on the ring of hashes. */
function successor(self: number, ownKey: string, candidates: readonly Candidate[]): Candidate | undefined {
  const onRing = candidates.filter(isOnRing);
  const distance = ({ hash, peer }: Candidate): number =>
    hash === self ? (keyOf(peer) > ownKey ? 0 : 2 ** 32) : (hash - self) >>> 0;
  return lowestRanked(onRing, 1, distance, compareKeys)[0];
}

/**
 * The static peers that this validator has to dial: it is the first on the ring after their hashes. The others draw
 * them only by chance, so without this rule a static peer might get no dial.
 */
function assignedStatics(
  self: number,
  ownKey: string,
  candidates: readonly Candidate[],
): readonly Candidate[] {
  return candidates.filter(({ hash, peer }) => {
    if (peer.nodeType !== "External") return false;
    const own = (self - hash) >>> 0;
    const isFirst = (other: Candidate): boolean => {
      const distance = (other.hash - hash) >>> 0;
      return distance < own || (distance === own && keyOf(other.peer) < ownKey);
    };
    return !candidates.some((other) => isOnRing(other) && isFirst(other));
  });
}

interface Draw {
  readonly candidates: readonly Candidate[];
  readonly count: number;
  /** Maximum per tenant, as long as others are available. */
  readonly mostOf: (tenant: string) => number;
  readonly rankOf: (candidate: Candidate) => number;
}

function byTenant(candidates: readonly Candidate[]): ReadonlyMap<string, readonly Candidate[]> {
  const groups = new Map<string, Candidate[]>();
  for (const candidate of candidates) {
    const tenant = tenantOf(candidate.peer);
    const group = groups.get(tenant);
    if (group) group.push(candidate);
    else groups.set(tenant, [candidate]);
  }
  return groups;
}

/** The candidates with the lowest ranks, within the limit per tenant. */
function draw({ candidates, count, mostOf, rankOf }: Draw): readonly Candidate[] {
  const first = (some: readonly Candidate[], limit: number): readonly Candidate[] =>
    lowestRanked(some, limit, rankOf, compareKeys);
  const best = first(candidates, count);
  if ([...byTenant(best)].every(([tenant, group]) => group.length <= mostOf(tenant))) return best;
  const bounded = [...byTenant(candidates)].flatMap(([tenant, group]) => first(group, mostOf(tenant)));
  const drawn = first(bounded, count);
  const rest = candidates.filter((candidate) => !drawn.includes(candidate));
  return [...drawn, ...first(rest, count - drawn.length)];
}

/**
 * Chooses which peers this validator dials: all of them up to `maxDialed`. In larger networks, each validator makes
 * its own choice from the list alone (at most 12 peers in a network of more than 41):
 *
 * - **The next on a ring.** Validators are ordered by the hash of their names, and each dials the next one. This
 *   forms a circle, so the network is connected as long as no validator fails. Each also dials the next one in its own
 *   namespace, so that no outsider can separate them.
 * - **Static peers**, each by the first validator on the ring after its hash.
 * - **Rendezvous hashing** for the rest: the peers with the highest scores of the pair (self, other). This is a
 *   random graph with about 2 x 8 connections per validator. Its diameter is near log N / log 16: 4 or 5 for 10,000
 *   validators. If a random tenth fails, the probability that a validator loses all neighbors is near N x 0.1^16.
 *   Incoming dials follow a Poisson distribution with mean `maxDialed - 2`. With a mean of 10, more than 40 occur
 *   less than once in 10^12, hence the limit of 12.
 * - **At most half from one foreign namespace or linked cluster**, as long as others are available. A tenant can try
 *   names until they outrank all others, however strong the hash (40 names, found in 1,671 tries, took every dial of
 *   20 validators), but only in its own namespace. Listing the addresses of others does not help either: each is drawn
 *   under every name it has, and dialed once.
 * - **Stable.** If a validator joins or leaves, only its predecessor on the ring and those who chose it change their
 *   dials. Positions in a sorted list would shift for everyone behind it. Names are hashed instead of addresses, so a
 *   pod with a new address changes nothing.
 *
 * If everyone dialed everyone, each Core would make N - 1 dials and keep 8 of them at random. If everyone dialed the
 * first eight, those eight would get N connections but accept only 64 each, and the others would have none. With
 * `maxDialed` 1, only the ring remains, with a diameter of N / 2.
 *
 * There is no guarantee if other peers already use Core's slots, such as those in its configuration or peer table:
 * Core refuses the newcomer after its handshake (Peer::recvAuth, v27.1.0), unless its key is in PREFERRED_PEER_KEYS; see
 * omitUnneeded. It accepts 64 by default (MAX_ADDITIONAL_PEER_CONNECTIONS).
 */
export function planDialing(input: DialingInput): readonly AnyPeer[] {
  const { self, maxDialed } = input;
  const addresses = countAddresses(input.others, smallNetwork);
  const limit = addresses < smallNetwork ? maxDialed : Math.min(maxDialed, maxSparse);
  if (addresses <= limit) return byAddress(input.others);
  const ownHash = hashOf(self);
  const candidates = input.others.map((peer): Candidate => ({ peer, hash: hashOf(peer) }));
  const next = successor(ownHash, keyOf(self), candidates);
  const neighbors = candidates.filter((each) => each !== next && tenantOf(each.peer) === self.namespace);
  const near = successor(ownHash, keyOf(self), neighbors);
  const statics = assignedStatics(ownHash, keyOf(self), candidates).slice(0, Math.max(0, limit - 2));
  const chosen = [next, near, ...statics].filter((candidate) => candidate !== undefined).slice(0, limit);
  const drawn = draw({
    candidates: candidates.filter((candidate) => !chosen.includes(candidate)),
    count: limit - chosen.length,
    // The next one on the ring may be in that namespace too.
    mostOf: (tenant) => (tenant === self.namespace ? limit : Math.floor(limit / 2) - 1),
    rankOf: ({ hash }) => -pairScore(ownHash, hash),
  });
  return byAddress([...chosen, ...drawn].map(({ peer }) => peer));
}
