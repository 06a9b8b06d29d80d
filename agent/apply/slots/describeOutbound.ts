import { type CorePeer, isOutbound } from "../../core/CoreApi.ts";
import type { ChosenPeers } from "../choose/choosePeers.ts";
import type { PeerTarget } from "../identify/PeerTarget.ts";

/** One of Core's authenticated outbound connections. */
export interface OutboundPeer {
  readonly id: string;
  readonly address: string;
  readonly ageSeconds: number;
  /** It is a listed validator or a static peer. */
  readonly isListed: boolean;
  /** An earlier drop has shown that Core prefers or needs it. */
  readonly isSpared: boolean;
}

/**
 * Core shows a peer under the port that it announces, not the one that was dialed (Peer::recvHello in
 * src/overlay/Peer.cpp, v27.1.0), so the host alone counts. On loopback, only the port tells Cores apart.
 */
export function hostOf(address: string): string {
  return address.startsWith("127.") ? address : address.slice(0, address.lastIndexOf(":"));
}

/** The ranges from which clusters take their ClusterIPs (RFC 1918, RFC 6598). */
const privateAddress = /^(10|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;

interface KnownPeers extends Pick<ChosenPeers, "peers" | "podAddresses"> {
  /** False if a validator may be missing from the peers, or the agent goes on without its node id. */
  readonly knowsAll: boolean;
  /** The node ids of validators, also of those that the agent has not dialed. */
  readonly nodeIds: Iterable<string>;
}

/**
 * Core's outbound peers. One counts as listed if any entry, of any network, has its host or its node id. Unless the
 * agent knows all validators, so does any peer at a private address: it may be one of them behind a Service.
 */
export function describeOutbound(
  connections: readonly CorePeer[],
  { knowsAll, nodeIds, peers, podAddresses }: KnownPeers,
  targets: readonly PeerTarget[],
  isSpared: (id: string) => boolean,
): readonly OutboundPeer[] {
  const addresses = [
    ...peers.map(({ peerString }) => peerString),
    ...(podAddresses?.values() ?? []),
    ...targets.flatMap((target) => target.addresses),
  ];
  const hosts = new Set(addresses.map(hostOf));
  const ids = new Set([...nodeIds, ...targets.map(({ connection }) => connection?.id)]);
  return connections.filter(isOutbound).map(({ address, ageSeconds = 0, id }) => ({
    id,
    address,
    ageSeconds,
    isListed:
      id === "" || ids.has(id) || hosts.has(hostOf(address)) || (!knowsAll && privateAddress.test(address)),
    isSpared: isSpared(id),
  }));
}
