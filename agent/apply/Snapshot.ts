import type { AgentSettings } from "../agentSettings.ts";
import type { Peering } from "./choose/assessPeering.ts";
import type { CoreHistory } from "./history/CoreHistory.ts";
import type { Identities } from "./identify/PeerIdentifier.ts";
import { isWanted, type PeerTarget } from "./identify/PeerTarget.ts";
import { isBlocked } from "./identify/StaleConnections.ts";
import type { CoreObservation } from "./observe/observeCore.ts";
import { limitTenants, omitUnneeded } from "./slots/limitTargets.ts";

/** What one reconcile knows when it plans its step. */
export interface Snapshot extends Identities {
  readonly core: CoreObservation;
  readonly peering: Peering;
  /** In monotonic milliseconds. */
  readonly at: number;
}

type SnapshotSettings = Pick<AgentSettings, "maxDialedPeers" | "pod">;

function addressesOf(targets: readonly PeerTarget[]): ReadonlySet<string> {
  const all = new Set<string>();
  for (const { addresses } of targets) for (const address of addresses) all.add(address);
  return all;
}

/**
 * Brings the history of dials up to date with a snapshot. Returns the snapshot with only those targets planned that
 * Core needs and that are within their tenant's limit, which depends on that history.
 */
export function recordSnapshot(
  snapshot: Snapshot,
  history: CoreHistory,
  settings: SnapshotSettings,
): Snapshot {
  const { at, core, peering, stale } = snapshot;
  const { attempts, tenantDials } = history;
  let targets = peering.health.verdict === "healthy" ? omitUnneeded(snapshot.targets) : snapshot.targets;
  if (peering.obstacle) return { ...snapshot, targets };

  const wanted = targets.filter(isWanted);
  if (!attempts.isEmpty) {
    // A pending handshake does not reset the backoff: a peer that never authenticates has one now and then.
    const authenticated = wanted.filter(({ connection }) => connection?.authenticated);
    attempts.prune(addressesOf(wanted), addressesOf(authenticated), at);
  }
  if (wanted.some(({ connection }) => !connection)) {
    tenantDials.update(wanted, core.connections, at);
    // A planned peer with an inbound connection needs no outbound slot.
    const inbound = wanted.filter(({ connection }) => connection?.direction === "inbound").length;
    const spare = settings.maxDialedPeers - peering.planned.length + inbound;
    targets = limitTenants(targets, tenantDials.former, { spare, namespace: settings.pod.namespace });
  }
  // Without a backoff, a blocked peer is dialed as soon as its stale connection is gone.
  for (const target of targets)
    if (isWanted(target) && isBlocked(target.peer, stale)) attempts.forget(target.addresses);
  return { ...snapshot, targets };
}
