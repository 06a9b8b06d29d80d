import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { Omission } from "../../../lib/contract/status/AgentStatus.ts";
import type { PeerSource } from "../../../lib/contract/status/statusCodes.ts";
import type { MountedDocument } from "../../files/MountedList.ts";

/** The peers in use. */
export interface ChosenPeers {
  readonly source: PeerSource;
  /** Why this source was chosen, as part of a sentence. */
  readonly reason: string;
  readonly peers: readonly AnyPeer[];
  /** The `ip:port` of the pod behind a peerString that is another address. */
  readonly podAddresses?: ReadonlyMap<string, string> | undefined;
  /** The validators that are left out; absent for the mounted list. */
  readonly omissions?: readonly Omission[] | undefined;
  /** SHA-256 in hex of the peers.json for these peers, without static peers and names. */
  readonly hash: string;
  /** When these became the peers, in monotonic milliseconds. */
  readonly since: number;
}

type Found = Pick<ChosenPeers, "peers" | "podAddresses" | "omissions" | "hash" | "since">;

/** The agent's own peer view. */
export interface ViewCandidate extends Found {
  /** When the view last matched the API, in monotonic milliseconds. */
  readonly provenAt: number;
  /** The view is recent enough to be used. */
  readonly fresh: boolean;
}

export interface PeerCandidates {
  readonly view: ViewCandidate | undefined;
  readonly mounted: MountedDocument | undefined;
  /** The wait for a first view is over. */
  readonly waited: boolean;
}

function listed({ document, receivedAt }: MountedDocument): Found {
  return { peers: document.peers, hash: document.hash, since: receivedAt };
}

/**
 * Chooses the source of peers. A fresh view always wins. Otherwise, the mounted list is used if it arrived after
 * the view last matched the API, because its author could still see the API; if not, the last view is used. A
 * list that the provisioner created (0.0) reflects no agent's view, and never replaces a view. Without any
 * view, the mounted list is used after a short wait, because a list found at startup may be old or edited. Other
 * revisions do not matter.
 */
export function choosePeers(candidates: PeerCandidates): ChosenPeers | undefined {
  const { view, mounted, waited } = candidates;
  const choose = (
    source: PeerSource,
    reason: string,
    { peers, podAddresses, omissions, hash, since }: Found,
  ): ChosenPeers => {
    const common = { source, reason, peers, hash, since };
    return { ...common, ...(podAddresses && { podAddresses }), ...(omissions && { omissions }) };
  };
  if (view?.fresh) return choose("picture", "its answer is up to date", view);
  if (!view && !waited) return undefined;
  if (mounted && !view) return choose("file", "the API has not answered this agent yet", listed(mounted));
  const isPublished = (mounted?.document.revision.epoch ?? 0) > 0;
  if (mounted && isPublished && view && mounted.receivedAt > view.provenAt)
    return choose("file", "it is newer than this agent's last view of the API", listed(mounted));
  return view && choose("last-picture", "the API does not answer, and no newer list is mounted", view);
}
