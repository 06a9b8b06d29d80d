import { isSatisfied } from "../../../lib/contract/QuorumSet.ts";
import { ringDistance } from "../choose/planDialing.ts";
import { haveFailed } from "../history/CoreAttempts.ts";
import { isWanted, type PeerTarget } from "../identify/PeerTarget.ts";
import { isCutOff } from "./lacksQuorum.ts";
import type { SlotsInput } from "./SlotsInput.ts";

/** False if a dial will probably fail. Such a peer is still dialed and reported, but keeps no slot from another. */
export function isReachable(target: PeerTarget, { history, now, snapshot }: SlotsInput): boolean {
  const { addresses, connection, peer } = target;
  if (connection?.authenticated === true) return true;
  const attempts = history.attempts.at(addresses);
  const isSilent = snapshot.roster.standings.get(peer.peerString)?.isSilent === true;
  return !isSilent && addresses.length > 0 && !(attempts && haveFailed(attempts, now));
}

/** The targets in the order of the ring, starting after this validator. */
export function clockwise(targets: readonly PeerTarget[], { snapshot }: SlotsInput): readonly PeerTarget[] {
  const distanceOf = ringDistance(snapshot.peering.self);
  return targets.toSorted((a, b) => distanceOf(a.peer) - distanceOf(b.peer));
}

/** True if Core's present peers and the listed validators together satisfy its quorum set. */
function canCompleteQuorum({ snapshot: { core, roster } }: SlotsInput): boolean {
  const { connections, quorum } = core;
  const ids = [...connections.map(({ id }) => id), ...roster.nodeIds.values()];
  return quorum !== undefined && isSatisfied(quorum.set, new Set([quorum.nodeId, ...ids]));
}

/**
 * The listed members of Core's quorum set that the budget must not leave out, in the order of the ring.
 *
 * - The members up to the next one that is reachable. If each agent connects to that one, the members form a circle,
 *   whichever connections they had before. Other validators don't count, because they may discard the members' votes
 *   (PendingEnvelopes::recvSCPEnvelope, v27.1.0).
 * - All of them, while Core is cut off and they would complete its quorum.
 *
 * With `--wait-for-consensus`, Core shows its set only after it has heard a member (SCP::getJsonQuorumInfo). While such
 * a Core is cut off, each validator that has answered counts as a member.
 */
export function findEssentialMembers(
  targets: readonly PeerTarget[],
  input: SlotsInput,
): readonly PeerTarget[] {
  const { core, roster } = input.snapshot;
  const isMember = ({ peer: { peerString } }: PeerTarget): boolean =>
    core.quorum
      ? roster.standings.get(peerString)?.isMember === true
      : isCutOff(input) && roster.nodeIds.has(peerString);
  const members = clockwise(
    targets.filter((target) => isWanted(target) && isMember(target)),
    input,
  );
  if (isCutOff(input) && canCompleteQuorum(input)) return members;
  // As in planDialing, static peers and other clusters are not on the ring.
  const ring = members.filter(({ peer }) => peer.nodeType !== "External" && peer.cluster === undefined);
  const next = ring.findIndex((target) => isReachable(target, input));
  return next < 0 ? ring : ring.slice(0, next + 1);
}
