/**
 * Deprecated: compatibility with format 1 of the list, which named each network as its StellarNode or label did
 * (`custom`, `pubnet`). Format 2 names it by its passphrase (`custom-HASH`, `mainnet`).
 *
 * An agent of format 1 dials nobody unless the list and the StellarNode agree on the name (0eaf7cd,
 * decideOwnNetwork.ts). An agent of format 2 dials by either name, but reports a list with the stated names as
 * different from its own view (d31ee33, PeerSelection.ts). No name suits both, so a list keeps the names that it has.
 */

import { canonicalNetwork, knownPassphrases, publicNetwork } from "./networks.ts";
import type { Peer } from "./Peer.ts";

/** The entry under the name that format 2 gives its network. Returns the same object if it has that name. */
export function withCanonicalName(peer: Peer): Peer {
  const { network, networkPassphrase } = peer;
  const passphrase = networkPassphrase ?? knownPassphrases.get(publicNetwork(network) ?? "");
  if (passphrase === undefined) return peer;
  const name = canonicalNetwork(network, passphrase);
  return name === network ? peer : { ...peer, network: name, networkPassphrase: passphrase };
}

/** The entry under the name that format 1 gives its network. */
export function withStatedName(peer: Peer): Peer {
  return peer.statedNetwork === undefined ? peer : { ...peer, network: peer.statedNetwork };
}

/** True for a list that names a network as only format 1 does. */
export function hasStatedNames(listed: readonly Peer[]): boolean {
  return listed.some((peer) => withCanonicalName(peer) !== peer);
}

/** The name under which format 1 usually had the key of this network, if that is another one. */
export function formerNameOf(network: string): string | undefined {
  if (network === "mainnet") return "pubnet";
  return /^custom-[0-9a-f]{16}$/.test(network) ? "custom" : undefined;
}
