import type { PeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { hashPeers, renderPeers } from "../../../lib/contract/renderPeers.ts";
import { parseRevision } from "../../../lib/contract/revision.ts";

/** A document in its parsed form. */
export function makeDocument(peers: readonly Peer[], revision = "1.1"): PeerDocument {
  const parsed = parseRevision(revision);
  if (!parsed) throw new RangeError(`${revision} is no revision`);
  return { revision: parsed, peers, hash: hashPeers(renderPeers(peers)["peers.json"] ?? "") };
}
