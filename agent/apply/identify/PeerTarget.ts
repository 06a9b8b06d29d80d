import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import type { CorePeer } from "../../core/CoreApi.ts";

interface TargetAnswer {
  readonly address: string;
  /** The node id that it claims. */
  readonly id: string;
  /** In monotonic milliseconds. */
  readonly since: number;
  /** It was silent before. */
  readonly hasRecovered: boolean;
}

/** A possible peer of Core, and its connection. */
export interface PeerTarget {
  readonly peer: AnyPeer;
  /** The tenants that list its address (tenantOf). */
  readonly tenants: readonly string[];
  readonly planned: boolean;
  /** It will be planned if its Core turns out to be on this network. */
  readonly isAwaited?: boolean;
  /** Where Core can dial it, as `ip:port`, best first. One connection is enough. */
  readonly addresses: readonly string[];
  /** The second address is its pod's, to be dialed only if the advertised one fails. */
  readonly hasFallback?: boolean;
  readonly connection: CorePeer | undefined;
  /** Only once dials have failed: the first of its addresses at which a Core answers the agent. */
  readonly answer?: TargetAnswer | undefined;
  /** The node id of the Core at its pod's own address, if known. An advertised address may lead to another pod. */
  readonly nodeId?: string | undefined;
  /** Its address leads to this agent's own Core. */
  readonly isSelf: boolean;
  /** A Core answers the agent at its address. */
  readonly answers: boolean;
  /** Why its name does not resolve, or why no Core answers at its address. */
  readonly problem: string | undefined;
  /** Core has made a connection at an unlisted address since that problem was seen, so the agent is asking again. */
  readonly isRechecked?: boolean;
}

/** True if Core should be connected to this target. */
export function isWanted({ isSelf, planned }: PeerTarget): boolean {
  return planned && !isSelf;
}

/** True if a wanted target answers the agent, but has no authenticated connection with Core. */
export function isRefused(target: PeerTarget): boolean {
  return isWanted(target) && target.answer !== undefined && target.connection?.authenticated !== true;
}

/** Names a validator, whichever address it has. */
export function validatorKey({ cluster, name, namespace }: AnyPeer): string {
  return `${cluster === undefined ? "" : `${cluster}/`}${namespace}/${name}`;
}
