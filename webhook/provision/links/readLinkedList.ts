import { addressFault } from "../../../lib/contract/ipv4.ts";
import { parsePeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { readRecord } from "../../../lib/contract/readFields.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { hashMatches } from "../plan/list/listIntegrity.ts";
import { networkLabel } from "../plan/planMirrors.ts";
import { type LinkTrouble, troubleOf } from "./explainFailure.ts";

/** The list of a linked cluster. */
export interface LinkedList {
  /** Of the ConfigMap, which tells clusters apart. */
  readonly uid: string;
  readonly peers: readonly Peer[];
}

/** Another cluster's API server may send anything: only texts count. */
function textsOf(data: unknown): Readonly<Record<string, string>> {
  const texts = Object.entries(readRecord(data) ?? {}).filter(([, value]) => typeof value === "string");
  return Object.fromEntries(texts) as Record<string, string>;
}

/** Reads a linked cluster's ConfigMap, or explains why its list must not be used. */
export function readLinkedList(found: ConfigMap | undefined): LinkedList | LinkTrouble {
  if (!found) return troubleOf("no-list");
  const stored = { ...found, data: textsOf(found.data) };
  const parsed = parsePeerDocument(stored.data);
  if (!parsed.ok) return troubleOf("bad-list", parsed.detail);
  if (!hashMatches(stored)) return troubleOf("bad-list", "it was edited");
  const { peers, revision } = parsed.document;
  // The provisioner there has just created it, and will have it filled by an agent.
  if (revision.epoch + revision.sequence === 0) return troubleOf("no-list");
  return { uid: stored.metadata.uid ?? "", peers };
}

/** Validators of one linked cluster: more than any has, and what its slices may hold without a burden for this one. */
const most = 500;

/**
 * Chooses which validators of a linked cluster become peers here: its own, not those that it mirrors from others, with
 * an address that can be reached from outside, or all of them. Each address counts once for a network.
 */
export function chooseMirrored(peers: readonly Peer[], mirrorsAll: boolean): readonly Peer[] {
  const chosen = peers.filter(
    ({ cluster, external, ip, network, nodeType, networkPassphrase }) =>
      cluster === undefined &&
      nodeType === "Validator" &&
      (mirrorsAll || external === true) &&
      addressFault(ip) === undefined &&
      networkLabel({ network, networkPassphrase }) !== undefined,
  );
  return [...new Map(chosen.map((peer) => [`${peer.peerString} ${peer.network}`, peer])).values()].slice(
    0,
    most,
  );
}
