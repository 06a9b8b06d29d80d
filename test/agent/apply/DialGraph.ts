import type { Peer } from "../../../lib/contract/Peer.ts";
import { planDialing } from "../../../agent/apply/choose/planDialing.ts";

/** The graph of dials between validators. A connection counts in both directions. */
export class DialGraph {
  /** For each validator, the list indexes of the peers that it dials. */
  readonly dials: readonly (readonly number[])[];
  readonly #neighbours: readonly Int32Array[];
  readonly #queue: Int32Array;

  constructor(dials: readonly (readonly number[])[]) {
    this.dials = dials;
    const neighbours = dials.map((): number[] => []);
    for (const [from, dialed] of this.dials.entries())
      for (const to of dialed) {
        neighbours[from]?.push(to);
        neighbours[to]?.push(from);
      }
    this.#neighbours = neighbours.map((list) => Int32Array.from(list));
    this.#queue = new Int32Array(dials.length);
  }

  /** The highest number of dials that any validator receives. */
  mostDialed(): number {
    const counts = this.dials.map(() => 0);
    for (const to of this.dials.flat()) counts[to] = (counts[to] ?? 0) + 1;
    return Math.max(0, ...counts);
  }

  /** True if the graph is connected after the validators in `gone` are removed. */
  isConnected(gone: ReadonlySet<number> = new Set()): boolean {
    const start = this.dials.findIndex((_, index) => !gone.has(index));
    if (start < 0) return true;
    return this.#reach(start, gone).reached === this.dials.length - gone.size;
  }

  /** Hops from this validator to the farthest validator. */
  eccentricity(from: number): number {
    return this.#reach(from, new Set()).steps;
  }

  /** Hops between the two validators that are farthest apart. */
  diameter(): number {
    return this.dials.reduce((longest, _, from) => Math.max(longest, this.eccentricity(from)), 0);
  }

  #reach(start: number, gone: ReadonlySet<number>): { readonly reached: number; readonly steps: number } {
    const queue = this.#queue;
    const seen = new Uint8Array(this.dials.length);
    for (const index of gone) seen[index] = 1;
    seen[start] = 1;
    queue[0] = start;
    let reached = 1;
    let steps = -1;
    for (let at = 0; at < reached; steps += 1)
      for (const end = reached; at < end; at += 1)
        for (const to of this.#neighbours[queue[at] ?? -1] ?? []) {
          if (seen[to] !== 0) continue;
          seen[to] = 1;
          queue[reached] = to;
          reached += 1;
        }
    return { reached, steps };
  }
}

/**
 * Builds the graph of all validators' planned dials. If their lists differ, `seen` returns `peer` as it appears in the
 * list of `from`.
 */
export function planGraph(
  peers: readonly Peer[],
  maxDialed: number,
  seen: (from: Peer, peer: Peer) => Peer = (_from, peer) => peer,
): DialGraph {
  const indexOf = new Map(peers.map(({ peerString }, index) => [peerString, index]));
  const dials = peers.map((peer, index) => {
    if (peer.nodeType === "External") return [];
    const others = peers.toSpliced(index, 1).map((other) => seen(peer, other));
    const planned = planDialing({ self: seen(peer, peer), others, maxDialed });
    return planned.map(({ peerString }) => indexOf.get(peerString) ?? -1);
  });
  return new DialGraph(dials);
}
