import type { CoreInfo } from "../../../lib/contract/status/AgentStatus.ts";

/** The info of a healthy testnet Core, with `differing` as overrides. */
export function makeInfo(differing: Partial<CoreInfo> = {}): CoreInfo {
  return {
    state: "Synced!",
    network: "Test SDF Network ; September 2015",
    ledgerAgeSeconds: 3,
    ledgerNumber: 100,
    authenticatedPeers: 2,
    pendingPeers: 0,
    startedOn: "2026-01-01T00:00:00Z",
    build: "v27.1.0",
    ...differing,
  };
}
