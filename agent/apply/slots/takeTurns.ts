import { isRefused, type PeerTarget } from "../identify/PeerTarget.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** Enough for the other agent to find out why it is refused, and to make room. */
const turnMs = 4_000;

/**
 * Milliseconds for which a refused peer is left to its own agent; 0 or less if it is not. Two Cores that dial each other
 * at once both refuse (Peer::recvHello in src/overlay/Peer.cpp, v27.1.0), which looks like full slots on the other side.
 * One connection serves both, so the side with the smaller node id goes first.
 */
export function othersTurnMs(target: PeerTarget, { history, now, snapshot }: SlotsInput): number {
  const { addresses, answer, peer } = target;
  if (!answer || !isRefused(target) || peer.nodeType === "External") return 0;
  // A Core that has just started has refused nothing yet.
  if (answer.hasRecovered && (history.attempts.at(addresses)?.lastAt ?? -Infinity) < answer.since) return 0;
  const ownId = snapshot.core.quorum?.nodeId ?? snapshot.nodeId;
  return ownId !== undefined && ownId < answer.id ? 0 : answer.since + turnMs - now;
}
