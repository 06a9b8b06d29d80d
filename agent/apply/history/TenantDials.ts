import type { Peer } from "../../../lib/contract/Peer.ts";
import type { CorePeer } from "../../core/CoreApi.ts";
import type { PeerTarget } from "../identify/PeerTargets.ts";

/** An address for Core to dial, and who lists it. */
export interface DialAddress extends Pick<Peer, "ip" | "port" | "peerString"> {
  readonly tenants: readonly string[];
  /** It follows a failed dial to the advertised address, and has no backoff of its own. */
  readonly isFallback?: boolean;
}

interface TenantDial {
  /** Who listed the address then (tenantOf). */
  readonly tenants: readonly string[];
  /** In monotonic milliseconds. */
  readonly at: number;
}

/** The last dial to an address that no planned peer has. */
export interface FormerDial extends TenantDial {
  /** It takes one of Core's outbound slots, or is about to. */
  readonly isConnected: boolean;
}

/** Milliseconds for which a dial without a connection is remembered: enough for a slow Core to dial all others. */
const memory = 60_000;

/** In milliseconds. A handshake that goes on for longer is another one: Core retries old addresses by itself. */
const handshake = 10_000;

/** Remembers for which tenant each address was dialed, as long as Core is connected to it. */
export class TenantDials {
  readonly #dials = new Map<string, TenantDial>();
  #former: readonly FormerDial[] = [];

  /** As of the last `see`. */
  get former(): readonly FormerDial[] {
    return this.#former;
  }

  dialed(peer: DialAddress, now: number): void {
    this.#dials.set(peer.peerString, { tenants: peer.tenants, at: now });
  }

  /** Compares the dials with the planned peers and Core's connections. */
  see(planned: readonly PeerTarget[], connections: readonly CorePeer[], now: number): void {
    const present = new Set(
      planned.flatMap(({ addresses, connection }) => [...addresses, connection?.address ?? ""]),
    );
    const outbound = connections.filter(({ address, authenticated, direction }) => {
      const { at = -Infinity } = this.#dials.get(address) ?? {};
      return direction === "outbound" && (authenticated || now - at < handshake);
    });
    const connected = new Set(outbound.map(({ address }) => address));
    const former = [...this.#dials].filter(([address]) => !present.has(address));
    for (const [address, { at }] of former)
      if (!connected.has(address) && now - at >= memory) this.#dials.delete(address);
    this.#former = former.map(([address, dial]) => ({ ...dial, isConnected: connected.has(address) }));
  }
}
