import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { PeerState } from "../../../lib/contract/status/statusCodes.ts";
import type { DialRecord } from "../history/CoreAttempts.ts";
import type { PeerTarget } from "../identify/PeerTargets.ts";

/** The attempts to connect to a peer. */
type Attempts = Pick<DialRecord, "attempts" | "lastAt">;

/** In milliseconds. Core gives up on a silent peer after 5 s (Peer::recurrentTimerExpired, v27.1.0). */
const patience = 10_000;

/** True if these attempts should have led to a connection by now. */
export function haveFailed({ attempts, lastAt }: Attempts, now: number): boolean {
  return attempts > 1 || now - lastAt >= patience;
}

function stateOf(target: PeerTarget, attempts: Attempts | undefined, now: number): PeerState {
  const { addresses, connection, isSelf, planned, problem } = target;
  if (connection?.authenticated) return "connected";
  if (planned && isSelf) return "self";
  if (connection) return "pending";
  if (!planned) return "not-planned";
  if (addresses.length === 0 && problem !== undefined) return "unresolved";
  if (!attempts) return "missing";
  return haveFailed(attempts, now) ? "unreached" : "asked";
}

/** The state of each target, in the given order. `attemptsAt`: those at any of these addresses. */
export function describePeers(
  targets: readonly PeerTarget[],
  attemptsAt: (addresses: readonly string[]) => Attempts | undefined,
  now: number,
): readonly PeerStatus[] {
  return targets.map((target) => {
    const { addresses, connection, isSelf, nodeId, peer, planned, problem } = target;
    const { cluster, namespace, name, peerString } = peer;
    const attempts = attemptsAt(addresses);
    const state = stateOf(target, attempts, now);
    const isElsewhere = connection && connection.address !== peerString;
    return {
      ...(cluster !== undefined && { cluster }),
      namespace,
      name,
      peerString,
      planned: planned && !isSelf,
      state,
      attempts: attempts?.attempts ?? 0,
      ...(connection && { direction: connection.direction }),
      ...(isElsewhere && { address: connection.address }),
      ...(nodeId !== undefined && { nodeId }),
      ...(problem !== undefined && { detail: problem }),
    };
  });
}

function describeUnplanned({ cluster, namespace, name, peerString }: AnyPeer): PeerStatus {
  const place = { ...(cluster !== undefined && { cluster }), namespace, name, peerString };
  return { ...place, planned: false, state: "not-planned", attempts: 0 };
}

/** The state of each possible peer, in the order of `others`. Those without a target are not planned. */
export function withUnplanned(
  described: readonly PeerStatus[],
  others: readonly AnyPeer[],
): readonly PeerStatus[] {
  if (described.length === others.length) return described;
  const byAddress = new Map(described.map((status) => [status.peerString, status]));
  return others.map((peer) => byAddress.get(peer.peerString) ?? describeUnplanned(peer));
}
