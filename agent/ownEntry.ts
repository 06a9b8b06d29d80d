import { type AnyPeer, podsOfNode } from "../lib/contract/Peer.ts";
import type { AgentSettings } from "./agentSettings.ts";

/** What the agent knows about its own Core. */
export interface OwnIdentity {
  readonly namespace: string;
  readonly pod: string;
  /** Empty if unknown. */
  readonly ip: string;
  readonly peerPort: number;
}

export function ownIdentityOf({
  corePeerPort,
  pod,
}: Pick<AgentSettings, "corePeerPort" | "pod">): OwnIdentity {
  return { namespace: pod.namespace, pod: pod.name, ip: pod.ip, peerPort: corePeerPort };
}

/**
 * True for the entry of this agent's own validator: same namespace and same pod. If the entry names no pod, its name
 * must match the pod or the StellarNode, or its address must match. An address alone is never enough,
 * because a tenant can put any address into a StellarNode.
 */
export function isOwnEntry(peer: AnyPeer, self: OwnIdentity): boolean {
  if (peer.cluster !== undefined || peer.namespace !== self.namespace) return false;
  if (peer.pod !== undefined) return peer.pod === self.pod;
  if (peer.ip === self.ip && peer.port === self.peerPort) return true;
  return [peer.name, ...podsOfNode(peer.name)].includes(self.pod);
}
