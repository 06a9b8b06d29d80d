import { knownPassphrases, networkOf, unknownNetwork } from "../../../lib/contract/networks.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import { isOwnEntry, type OwnIdentity } from "../../ownEntry.ts";

/** The network of this agent's Core. */
export interface OwnNetwork {
  readonly network: string;
  /** Known from its entry, because the network is public, or from Core itself. */
  readonly passphrase: string | undefined;
}

type OwnNetworkDecision =
  | { readonly ok: true; readonly own: OwnNetwork | undefined }
  | { readonly ok: false; readonly reason: "network-ambiguous"; readonly detail: string };

/**
 * The agent's network is the one in its own entry, otherwise that of Core's passphrase. Without an entry
 * that names one, it is undefined until Core reports its passphrase, and ambiguous if its entries name two networks.
 */
export function decideOwnNetwork(
  peers: readonly AnyPeer[],
  self: OwnIdentity,
  passphrase: string | undefined,
): OwnNetworkDecision {
  const entries = peers.filter((peer) => peer.network !== unknownNetwork && isOwnEntry(peer, self));
  const names = [...new Set(entries.map((peer) => peer.network))];
  const [network] = names;
  if (network === undefined)
    return {
      ok: true,
      own: passphrase ? { network: networkOf(passphrase), passphrase } : undefined,
    };
  if (names.length > 1)
    return {
      ok: false,
      reason: "network-ambiguous",
      detail: `its entries name different networks: ${names.join(" and ")}`,
    };
  const stated = entries.find((peer) => peer.networkPassphrase !== undefined)?.networkPassphrase;
  return { ok: true, own: { network, passphrase: stated ?? knownPassphrases.get(network) } };
}
