import { findComponents } from "../findComponents.ts";
import type { Seen } from "./pairs.ts";

/** The number of validators in the largest connected component. A connection counts if both Cores show it. */
export function largestComponent(seen: readonly Seen[]): number {
  const nodes = seen.map(({ key, peers }) => ({
    address: key,
    connected: seen
      .filter((other) => peers.includes(other.key) && other.peers.includes(key))
      .map((other) => other.key),
  }));
  return Math.max(0, ...findComponents(nodes).map(({ length }) => length));
}

export interface Loss {
  readonly names: readonly string[];
  /** The size of the largest component without them. */
  readonly largest: number;
}

function choose<Item>(items: readonly Item[], count: number): readonly (readonly Item[])[] {
  if (count === 0) return [[]];
  return items.flatMap((item, index) =>
    choose(items.slice(index + 1), count - 1).map((rest) => [item, ...rest]),
  );
}

/** Every way to lose `count` validators, the worst first. */
export function rankLosses(seen: readonly Seen[], count: number): readonly Loss[] {
  return choose(seen, count)
    .map((lost) => ({
      names: lost.map(({ name }) => name),
      largest: largestComponent(seen.filter((validator) => !lost.includes(validator))),
    }))
    .toSorted((one, other) => one.largest - other.largest);
}
