import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { PeerState } from "../../../lib/contract/status/statusCodes.ts";
import { type Attempts, haveFailed } from "../history/CoreAttempts.ts";
import type { PeerTarget } from "../identify/PeerTarget.ts";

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

/** The state of each target, in the given order. `attemptsAt` returns the dials to any of the given addresses. */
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

/** The state of each possible peer, in the order of `others`. Peers without a target are not planned. */
export function withUnplanned(
  described: readonly PeerStatus[],
  others: readonly AnyPeer[],
): readonly PeerStatus[] {
  if (described.length === others.length) return described;
  const byAddress = new Map(described.map((status) => [status.peerString, status]));
  return others.map((peer) => byAddress.get(peer.peerString) ?? describeUnplanned(peer));
}
