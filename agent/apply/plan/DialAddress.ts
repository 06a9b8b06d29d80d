import type { Peer } from "../../../lib/contract/Peer.ts";

/** An address for Core to dial, and the tenants that list it. */
export interface DialAddress extends Pick<Peer, "ip" | "port" | "peerString"> {
  readonly tenants: readonly string[];
  /** It follows a failed dial to the advertised address, and has no backoff of its own. */
  readonly isFallback?: boolean;
}
