import { withCanonicalName } from "../../../lib/contract/formerList.ts";
import { hasUnknownNetwork } from "../../../lib/contract/networks.ts";
import { type AnyPeer, isNamed, type Peer } from "../../../lib/contract/Peer.ts";
import type { ListDifference } from "../../../lib/contract/status/AgentStatus.ts";

const maxNamed = 20;

function keyOf({ peerString, network }: Peer): string {
  return `${peerString}#${network}`;
}

/** The leader can name a network that the agent's view leaves unknown. */
function isAlike(viewed: Peer, listed: Peer): boolean {
  if (viewed.peerString !== listed.peerString) return false;
  return hasUnknownNetwork(viewed) || viewed.network === withCanonicalName(listed).network;
}

/** The keys of the peers that no peer of `others` matches. */
function without(
  peers: readonly Peer[],
  others: readonly Peer[],
  matches: (peer: Peer, other: Peer) => boolean,
): readonly string[] {
  const known = Map.groupBy(others, ({ peerString }) => peerString);
  const isKnown = (peer: Peer): boolean =>
    known.get(peer.peerString)?.some((other) => matches(peer, other)) === true;
  return peers.filter((peer) => !isKnown(peer)).map(keyOf);
}

/** Compares by address and network. Entries that differ only in their names are not counted. */
export function compareLists(view: readonly Peer[], list: readonly Peer[]): ListDifference {
  const missing = without(view, list, isAlike);
  const extra = without(list.map(withCanonicalName), view, (listed, viewed) => isAlike(viewed, listed));
  return {
    missing: missing.slice(0, maxNamed),
    extra: extra.slice(0, maxNamed),
    count: missing.length + extra.length,
  };
}

/**
 * True if the list and the view differ in a validator, address or network. Static peers don't count: they are settings,
 * and a leader before 0.2.0 keeps those that it started with.
 */
export function listsDiffer(view: readonly AnyPeer[], list: readonly Peer[]): boolean {
  const isFound = ({ nodeType }: AnyPeer): boolean => nodeType !== "External";
  const seen = view.filter((peer): peer is Peer => !isNamed(peer) && isFound(peer));
  const listed = list.filter(isFound);
  // Both are sorted, so the first entry that is out of step usually settles it.
  const first = seen.find((peer, index) => !listed[index] || !isAlike(peer, listed[index]));
  if (first && !listed.some((other) => isAlike(first, other))) return true;
  return compareLists(seen, listed).count > 0;
}
