import { resolveHost, systemNames } from "../../lib/runtime/resolveHost.ts";
import { askNodeId } from "./askNodeId.ts";

/** What an agent can find out about peers without its Core. */
export interface PeerProbe {
  /** Resolves with a host's IPv4 addresses. Rejects if it has none. */
  resolve(host: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Resolves with the node id, `G…`, of the Core that answers at `ip:port`. See askNodeId for failures. */
  identify(address: string, passphrase: string, signal: AbortSignal): Promise<string>;
}

/** The probe that uses real DNS and TCP. */
export const peerProbe: PeerProbe = {
  resolve: (host, signal) => resolveHost(host, signal, { family: 4, sources: systemNames }),
  identify: askNodeId,
};
