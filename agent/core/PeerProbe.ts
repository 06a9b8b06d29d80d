import { resolveHost, systemNames } from "../../lib/runtime/resolveHost.ts";
import { askNodeId } from "./askNodeId.ts";
import { callCore } from "./callCore.ts";

/** What an agent can find out about peers without Core's admin port. */
export interface PeerProbe {
  /** Resolves with a host's IPv4 addresses. Rejects if it has none. */
  resolve(host: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Resolves with the node id, `G…`, of the Core that answers at `ip:port`. See askNodeId for failures. */
  identify(address: string, passphrase: string, signal: AbortSignal): Promise<string>;
  /** Is an inbound peer of the Core at `ip:port` until the signal aborts. Resolves with the public addresses that it knows. */
  call(address: string, passphrase: string, signal: AbortSignal): Promise<readonly string[]>;
}

/** Where the agent reaches the peer port of its own Core. */
export function ownPeerAddress(settings: {
  readonly coreUrl: string;
  readonly corePeerPort: number;
}): string {
  return `${new URL(settings.coreUrl).hostname}:${settings.corePeerPort}`;
}

/** The probe that uses real DNS and TCP. */
export const peerProbe: PeerProbe = {
  resolve: (host, signal) => resolveHost(host, signal, { family: 4, sources: systemNames }),
  identify: askNodeId,
  call: callCore,
};
