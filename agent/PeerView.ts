import { isDeepStrictEqual } from "node:util";
import type { Omission } from "../lib/contract/status/AgentStatus.ts";
import type { AnyPeer, NamedPeer, Peer } from "../lib/contract/Peer.ts";

/** The validators as this agent sees them in the API. Metrics and `/status` call it the "picture". */
export interface PeerView {
  /** The validators that belong in the list. */
  readonly peers: readonly Peer[];
  /** Validators behind load balancers that have only a hostname. Agents dial them, but can't list them. */
  readonly named?: readonly NamedPeer[];
  /** The chart's static peers, including those with hostnames. Absent if the agent uses its variable. */
  readonly staticPeers?: readonly AnyPeer[];
  /** The `ip:port` of the pod behind a peerString that is another address. */
  readonly podAddresses?: ReadonlyMap<string, string>;
  readonly omissions: readonly Omission[];
  /** The only namespace whose validators this agent can see; absent if it sees them all. */
  readonly confinedTo?: string;
}

/** True if two views with the same `peers` agree in everything else. */
export function isSamePeerView(a: PeerView, b: PeerView): boolean {
  return isDeepStrictEqual({ ...a, peers: [] }, { ...b, peers: [] });
}

/** Read access to the agent's view. */
export interface PeerViewReader {
  /** The last complete view; undefined before the first. API errors never change it. */
  current(): PeerView | undefined;
  /** Milliseconds since the view was last known to match the API; infinite before the first. */
  age(): number;
  /** Milliseconds since the peers last changed; 0 before the first view. */
  unchangedFor(): number;
  /** SHA-256 in hex of the peers.json for these peers; undefined before the first view. */
  hash(): string | undefined;
  /** True after the first failed request, even if later ones succeed. */
  hasFailed(): boolean;
}

/** Milliseconds for which content stays fresh after it last matched the API: two of the longest poll intervals. */
export const freshForMs = 60_000;
