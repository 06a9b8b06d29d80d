import { readRecord } from "./readFields.ts";

/**
 * The validators that a Core trusts: `threshold` of the members must agree. A member is a validator's public key or an
 * inner set.
 */
export interface QuorumSet {
  readonly threshold: number;
  readonly members: readonly (string | QuorumSet)[];
}

/** MAXIMUM_QUORUM_NESTING_LEVEL (src/scp/QuorumSetUtils.cpp, v27.1.0). */
const maxDepth = 4;

/** Reads `{t, v}` as `/quorum` writes it (LocalNode::toJson, v27.1.0). Undefined if any part is invalid. */
export function readQuorumSet(value: unknown, depth = 0): QuorumSet | undefined {
  const { t: threshold, v: entries } = readRecord(value) ?? {};
  if (typeof threshold !== "number" || !Number.isSafeInteger(threshold) || threshold < 1) return undefined;
  if (!Array.isArray(entries) || depth > maxDepth) return undefined;
  const members = entries.map((entry: unknown) =>
    typeof entry === "string" ? entry : readQuorumSet(entry, depth + 1),
  );
  return members.every((member) => member !== undefined) ? { threshold, members } : undefined;
}

/** A quorum set as Core writes it: the threshold and the members. */
export interface WrittenQuorumSet {
  /** @schema {"type": "integer"} */
  readonly t: number;
  readonly v: readonly (string | WrittenQuorumSet)[];
}

/** The reverse of readQuorumSet. */
export function writeQuorumSet({ members, threshold }: QuorumSet): WrittenQuorumSet {
  return { t: threshold, v: members.map((one) => (typeof one === "string" ? one : writeQuorumSet(one))) };
}

/** The keys in a set and its inner sets. */
export function keysOf({ members }: QuorumSet): readonly string[] {
  return members.flatMap((member) => (typeof member === "string" ? [member] : keysOf(member)));
}

/** The inner sets of a set, at every depth. */
export function innerSetsOf({ members }: QuorumSet): readonly QuorumSet[] {
  return members.flatMap((member) => (typeof member === "string" ? [] : [member, ...innerSetsOf(member)]));
}

/** True if enough members of the set are present. */
export function isSatisfied(
  { members, threshold }: QuorumSet,
  present: Pick<ReadonlySet<string>, "has">,
): boolean {
  const agreeing = members.filter((member) =>
    typeof member === "string" ? present.has(member) : isSatisfied(member, present),
  );
  return agreeing.length >= threshold;
}

/**
 * The validators among `present` that have a quorum. A quorum satisfies the quorum set of each of its members, so a
 * validator that loses its quorum no longer counts for the others. Like Core (LocalNode::isQuorum, v27.1.0), this
 * removes validators until none is left to remove, and does not count one whose quorum set is unknown.
 */
export function largestQuorum(
  sets: ReadonlyMap<string, QuorumSet>,
  present: Iterable<string>,
): ReadonlySet<string> {
  const left = new Set(present);
  for (let size = Infinity; left.size < size;) {
    size = left.size;
    for (const [set, owners] of Map.groupBy(left, (key) => sets.get(key)))
      if (!set || !isSatisfied(set, left)) for (const key of owners) left.delete(key);
  }
  return left;
}
