import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { ChosenPeers } from "../choose/choosePeers.ts";
import type { PeerTarget } from "../identify/PeerTarget.ts";
import type { OutboundPeer } from "./decideDrop.ts";

/**
 * Core shows a peer under the port that it announces, not the one that was dialed (Peer::recvHello in
 * src/overlay/Peer.cpp, v27.1.0), so the host alone counts. On loopback, only the port tells Cores apart.
 */
function hostOf(address: string): string {
  return address.startsWith("127.") ? address : address.slice(0, address.lastIndexOf(":"));
}

/** Core's outbound peers. One counts as listed if any entry, of any network, has its host or its node id. */
export function describeOutbound(
  connections: readonly CorePeer[],
  { peers, podAddresses }: Pick<ChosenPeers, "peers" | "podAddresses">,
  targets: readonly PeerTarget[],
  isPreferred: (id: string) => boolean,
): readonly OutboundPeer[] {
  const addresses = [
    ...peers.map(({ peerString }) => peerString),
    ...(podAddresses?.values() ?? []),
    ...targets.flatMap((target) => target.addresses),
  ];
  const hosts = new Set(addresses.map(hostOf));
  const ids = new Set(targets.map(({ connection }) => connection?.id));
  return connections.filter(isOutbound).map(({ address, ageSeconds = 0, id }) => ({
    id,
    address,
    ageSeconds,
    isListed: id === "" || ids.has(id) || hosts.has(hostOf(address)),
    isPreferred: isPreferred(id),
  }));
}
