import { addressFault } from "../../../lib/contract/ipv4.ts";
import {
  isGenericNetwork,
  knownPassphrases,
  networkOf,
  unknownNetwork,
} from "../../../lib/contract/networks.ts";
import { type AnyPeer, tenantOf } from "../../../lib/contract/Peer.ts";
import { isOwnEntry, type OwnIdentity } from "../../ownEntry.ts";

/** Identifies the agent's own network. */
export interface Membership {
  readonly self: OwnIdentity;
  readonly network: string;
  /** Core's own passphrase. */
  readonly passphrase: string;
  readonly loopbackPeers: boolean;
}

/** A tenant and network name. */
function placeOf(peer: AnyPeer): string {
  return `${tenantOf(peer)} ${peer.network}`;
}

/**
 * Places whose entries show passphrases, but never Core's: entries there without a passphrase probably belong to the
 * same foreign network. Each tenant speaks only for itself, so that a tenant who shows a false passphrase can only
 * exclude its own validators. The agent's own namespace is never foreign.
 */
function foreignPlaces(
  peers: readonly AnyPeer[],
  { self, passphrase }: Pick<Membership, "self" | "passphrase">,
): ReadonlySet<string> {
  const stated = peers.filter(
    (peer) =>
      peer.networkPassphrase !== undefined &&
      !knownPassphrases.has(peer.network) &&
      tenantOf(peer) !== self.namespace,
  );
  const ours = new Set(stated.filter((peer) => peer.networkPassphrase === passphrase).map(placeOf));
  return new Set(stated.map(placeOf).filter((place) => !ours.has(place)));
}

/** What an entry says about its network. If it is `uncertain`, only its Core knows. */
type NetworkMatch = "member" | "foreign" | "uncertain";

/**
 * Returns a function that matches an entry with Core's network. A known passphrase decides, whatever the network is called. Otherwise:
 *
 * - A static peer without a network is taken to be on this one. If it is not, Core refuses it.
 * - A validator without a network may be on any.
 * - Any other name is a private network's, so a Core on a public network has nothing to do with it.
 * - Two names that users chose decide. The operator's `custom` and `custom-HASH` may stand for any private network, and
 *   a Core that has no chosen name may be on any named one.
 */
function matcherOf(peers: readonly AnyPeer[], membership: Membership): (peer: AnyPeer) => NetworkMatch {
  const { network, passphrase } = membership;
  const hashed = networkOf(passphrase);
  const isPublic = knownPassphrases.has(hashed);
  const foreign = isPublic ? new Set<string>() : foreignPlaces(peers, membership);
  return (peer) => {
    const named = knownPassphrases.get(peer.network);
    const stated = peer.networkPassphrase ?? named;
    if (stated !== undefined)
      return stated === passphrase && (named ?? stated) === passphrase ? "member" : "foreign";
    if (peer.network === unknownNetwork) return peer.nodeType === "External" ? "member" : "uncertain";
    if (isPublic) return "foreign";
    if (peer.network === hashed) return "member";
    if (isGenericNetwork(peer.network)) return "uncertain";
    if (foreign.size > 0 && foreign.has(placeOf(peer))) return "foreign";
    if (peer.network === network) return "member";
    return isGenericNetwork(network) ? "uncertain" : "foreign";
  };
}

function uniqueBy(peers: readonly AnyPeer[], keyOf: (peer: AnyPeer) => string): readonly AnyPeer[] {
  return [...new Map(peers.map((peer) => [keyOf(peer), peer])).values()];
}

/** Each address once, in the order given. */
export function byAddress(peers: readonly AnyPeer[]): readonly AnyPeer[] {
  return uniqueBy(peers, ({ peerString }) => peerString);
}

export interface NetworkPeers {
  /**
   * The peers that are or may be on Core's network, without itself, in the given order. An address appears once per
   * tenant that lists it, so that a tenant who lists another validator's address can't replace its entry.
   */
  readonly others: readonly AnyPeer[];
  /** Their entries by peerString. */
  readonly entriesAt: ReadonlyMap<string, readonly AnyPeer[]>;
  /** The peers that no entry places on Core's network, by peerString. */
  readonly uncertain: ReadonlyMap<string, AnyPeer>;
  /** Number of peers on other networks. */
  readonly otherNetworks: number;
  /** Entries of other validators that claim this validator's own address. */
  readonly claimants: readonly AnyPeer[];
  /**
   * Entries on Core's network whose addresses can't belong to another host (addressFault). Only a list written by
   * others can have them.
   */
  readonly special: readonly AnyPeer[];
}

/** Finds Core's possible peers. */
export function peersOfNetwork(peers: readonly AnyPeer[], membership: Membership): NetworkPeers {
  const { self, loopbackPeers } = membership;
  const match = matcherOf(peers, membership);
  const own = peers.filter((peer) => isOwnEntry(peer, self));
  const ownAddresses = new Set([`${self.ip}:${self.peerPort}`, ...own.map((peer) => peer.peerString)]);
  const [candidates, special, claimants]: [AnyPeer[], AnyPeer[], AnyPeer[]] = [[], [], []];
  let otherNetworks = 0;
  for (const peer of peers) {
    const isForeign = match(peer) === "foreign";
    if (isForeign) otherNetworks += 1;
    if (ownAddresses.has(peer.peerString)) {
      if (!own.includes(peer)) claimants.push(peer);
    } else if (!isForeign) {
      const isSpecial = peer.ip !== undefined && addressFault(peer.ip, loopbackPeers) !== undefined;
      (isSpecial ? special : candidates).push(peer);
    }
  }
  const entriesAt = Map.groupBy(candidates, ({ peerString }) => peerString);
  const uncertain = new Map<string, AnyPeer>();
  const isUncertain = (peer: AnyPeer): boolean => match(peer) === "uncertain";
  for (const peer of candidates)
    if (isUncertain(peer) && entriesAt.get(peer.peerString)?.every(isUncertain) === true)
      uncertain.set(peer.peerString, peer);
  const others =
    entriesAt.size === candidates.length
      ? candidates
      : uniqueBy(candidates, (peer) => `${tenantOf(peer)} ${peer.peerString}`);
  return { others, entriesAt, uncertain, otherNetworks, claimants, special };
}
