import { isSatisfied } from "../../../lib/contract/QuorumSet.ts";
import type { OwnQuorum } from "../../core/CoreApi.ts";

/**
 * Whether Core has to find members of its quorum set by itself.
 *
 * - `listed`: no, all of them are listed validators.
 * - `sufficient`: not now. The listed validators that answer satisfy the set, or claim all of its members.
 * - `unknown`: the quorum set can't be read yet, or too few validators have answered.
 * - `outside`: yes. At least one is not listed, and the others are not enough.
 */
export type QuorumNeed = "listed" | "sufficient" | "unknown" | "outside";

export interface QuorumAssessment {
  readonly need: QuorumNeed;
  /** A member is not listed. It may run outside the cluster, or not at all. */
  readonly hasUnlisted: boolean;
}

/** The listed validators of Core's network, as far as they are identified. */
export interface ListedIds {
  /** The node ids that they have answered with. Another tenant can answer with any. */
  readonly claimed: ReadonlySet<string>;
  /** Those whose Cores still answer. */
  readonly answering: ReadonlySet<string>;
  /** Those that Core's handshake has proven, or that a peer of the agent's own namespace or a static peer gave. */
  readonly proven: ReadonlySet<string>;
  /** The number of validators without a known node id. */
  readonly unidentified: number;
}

/** The agent does not ask every validator of a large fleet. So many listed members stand for the rest. */
const convincingSample = 32;

/** Compares Core's quorum set with the listed validators. */
export function assessQuorumNeed(quorum: OwnQuorum | undefined, listed: ListedIds): QuorumAssessment {
  if (!quorum) return { need: "unknown", hasUnlisted: false };
  const others = [...quorum.members].filter((id) => id !== quorum.nodeId);
  if (others.every((id) => listed.proven.has(id))) return { need: "listed", hasUnlisted: false };
  const found = others.filter((id) => listed.claimed.has(id)).length;
  const hasUnlisted = others.length - found > listed.unidentified;
  const seemsAllListed = !hasUnlisted && found >= Math.min(others.length, convincingSample);
  if (seemsAllListed || isSatisfied(quorum.set, new Set([quorum.nodeId, ...listed.answering])))
    return { need: "sufficient", hasUnlisted };
  return { need: hasUnlisted ? "outside" : "unknown", hasUnlisted };
}

/** True if all of the agent's dials must leave Core room for its own. */
export function needsRoom(need: QuorumNeed): boolean {
  return need === "unknown" || need === "outside";
}
