import { isSatisfied } from "../../../lib/contract/QuorumSet.ts";
import type { OwnQuorum } from "../../core/CoreApi.ts";

/**
 * Whether Core has to find members of its quorum set by itself.
 *
 * - `listed`: no, all of them are listed validators.
 * - `likely-listed`: the listed validators seem to be enough, but some are silent, or only claim to be members.
 * - `unknown`: the quorum set can't be read yet, or too few validators have answered.
 * - `outside`: yes, at least one is not listed.
 */
export type QuorumNeed = "listed" | "likely-listed" | "unknown" | "outside";

/** The listed validators of Core's network, as far as they are identified. */
export interface ListedIds {
  /** The node ids that they answer with. Another tenant can answer with any. */
  readonly claimed: ReadonlySet<string>;
  /** Those that Core's handshake has proven, or that a peer of the agent's own namespace or a static peer gave. */
  readonly proven: ReadonlySet<string>;
  /** The number of validators without a known node id. */
  readonly unidentified: number;
}

/** The agent does not ask every validator of a large fleet. So many listed members stand for the rest. */
const convincingSample = 32;

/** Compares Core's quorum set with the listed validators. */
export function assessQuorumNeed(quorum: OwnQuorum | undefined, listed: ListedIds): QuorumNeed {
  if (!quorum) return "unknown";
  const others = [...quorum.members].filter((id) => id !== quorum.nodeId);
  if (others.every((id) => listed.proven.has(id))) return "listed";
  const found = others.filter((id) => listed.claimed.has(id));
  if (others.length - found.length > listed.unidentified) return "outside";
  const isEnough =
    found.length >= convincingSample || isSatisfied(quorum.set, new Set([quorum.nodeId, ...found]));
  return isEnough ? "likely-listed" : "unknown";
}

/** True if all of the agent's dials must leave Core room for its own. */
export function needsRoom(need: QuorumNeed): boolean {
  return need === "unknown" || need === "outside";
}
