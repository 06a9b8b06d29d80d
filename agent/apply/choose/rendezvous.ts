/** Mixes the bits of a 32-bit number (murmur3's finalizer); a permutation. */
function mixHash(value: number): number {
  let hash = value;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/**
 * A 32-bit hash (FNV-1a, finalized), the same on every machine and not for secrets. Pass another text's hash as
 * `seed` to hash both without joining them.
 */
export function hashText(text: string, seed = 0x811c9dc5): number {
  let hash = seed;
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return mixHash(hash);
}

/** A pseudo-random 32-bit score for an ordered pair of hashes. */
export function pairScore(first: number, second: number): number {
  return mixHash(Math.imul(mixHash(first ^ 0x9e3779b9), 0x2545f491) + second);
}

interface Ranked<T> {
  readonly item: T;
  readonly rank: number;
}

/**
 * The `count` items of lowest rank, in order; `compare` breaks ties. Efficient for few out of many: it computes each
 * rank once and does not sort the rest.
 */
export function lowestRanked<T>(
  items: readonly T[],
  count: number,
  rankOf: (item: T) => number,
  compare: (a: T, b: T) => number,
): readonly T[] {
  const first: Ranked<T>[] = [];
  let limit = Infinity;
  for (const item of items) {
    const rank = rankOf(item);
    if (rank > limit) continue;
    const at = first.findIndex(
      (other) => rank < other.rank || (rank === other.rank && compare(item, other.item) < 0),
    );
    first.splice(at < 0 ? first.length : at, 0, { item, rank });
    if (first.length > count) first.pop();
    if (first.length === count) limit = first[count - 1]?.rank ?? -Infinity;
  }
  return first.map(({ item }) => item);
}
