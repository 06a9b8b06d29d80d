import { hash } from "node:crypto";
import type { Peer } from "../lib/contract/Peer.ts";
import { Memo } from "../lib/memo/Memo.ts";
import type { AgentSettings } from "./agentSettings.ts";
import { isOwnEntry, ownIdentityOf } from "./ownEntry.ts";
import type { PeerView } from "./PeerView.ts";

/** Number of candidates in larger fleets: enough that most of them can fail at once. */
const maxCandidates = 7;

/** Age of the peer view, in milliseconds, at which an agent leaves the election. */
const maxViewAgeMs = 180_000;

interface OwnPod {
  readonly namespace: string;
  readonly pod: string;
}

function hashOf(pod: string): string {
  return hash("sha256", pod);
}

/** A new view keeps the objects of unchanged peers, so only the changed ones are hashed again. */
const hashes = new Memo<string>();

/**
 * Whether this agent should be a candidate. In a fleet of up to seven pods, every agent is one, listed or not. In a
 * larger fleet, it is the seven pods whose `NAMESPACE/POD` have the lowest SHA-256, so that agents with the same
 * view agree. An agent without a view has nothing to publish and is not a candidate.
 *
 * A chosen pod may have no agent. The other agents notice that; see lib/kube/election/Standby.
 */
export function isPreferredCandidate(own: OwnPod, peers: readonly Peer[] | undefined): boolean {
  if (!peers) return false;
  const ownKey = `${own.namespace}/${own.pod}`;
  const ownHash = hashOf(ownKey);
  const [pods, lower] = [new Set<string>(), new Set<string>()];
  const isListed = peers.some(({ namespace, pod }) => pod === own.pod && namespace === own.namespace);
  for (const peer of peers) {
    const { namespace, pod } = peer;
    if (pod === undefined) continue;
    const key = `${namespace}/${pod}`;
    pods.add(key);
    if (hashes.get(peer, [], () => hashOf(key)) < ownHash) lower.add(key);
    // Most agents of a large fleet can stop after a few pods.
    if (pods.size > maxCandidates && (!isListed || lower.size >= maxCandidates)) return false;
  }
  return true;
}

/**
 * Whether this agent may lead. With `auto`, it may if its Core is a validator, or if the cluster has no validator's
 * pod. Watchers, Horizon and RPC servers come and go with their load, which should not concern the validators' list.
 */
export function mayLead(
  settings: Pick<AgentSettings, "candidate" | "pod" | "corePeerPort">,
  view: PeerView | undefined,
): boolean {
  if (settings.candidate !== "auto") return settings.candidate === "true";
  if (!view) return false;
  const self = ownIdentityOf(settings);
  const peers = [...view.peers, ...(view.named ?? [])];
  return peers.some((peer) => isOwnEntry(peer, self)) || peers.every(({ pod }) => pod === undefined);
}

/**
 * Whether an agent whose view last matched the API `age` milliseconds ago may take part in the election. It may be the
 * only one without access to the validators. If only such agents were candidates, they would pass the Lease to each other.
 */
export function isViewRecent(age: number): boolean {
  return age < maxViewAgeMs;
}
