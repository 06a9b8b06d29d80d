import { knownPassphrases } from "../../lib/contract/networks.ts";

/** Maximum number of networks with their own label: at a time, and per process. */
const atOnce = 20;

const everSeen = 100;

/** Maximum length of a label. Network names may have 253 characters. */
const longest = 63;

const other = "other";

/**
 * Limits the labels for networks. Tenants can name networks freely, and each name is a time series. Therefore only
 * the largest networks get their own label, and at most a hundred per process; public networks always do. The rest is
 * counted as `other`.
 */
export class NetworkLabels {
  readonly #seen = new Set<string>();

  /** Converts counts by network into counts by label. */
  apply(counts: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
    const largest = [...counts].toSorted(([a, first], [b, second]) => second - first || (a < b ? -1 : 1));
    const labelled = new Map<string, number>();
    let named = 0;
    for (const [network, count] of largest) {
      const own = this.#mayHaveOwn(network, named);
      if (own) named += 1;
      const label = own ? network : other;
      labelled.set(label, (labelled.get(label) ?? 0) + count);
    }
    return labelled;
  }

  #mayHaveOwn(network: string, named: number): boolean {
    if (knownPassphrases.has(network)) return true;
    if (named >= atOnce || network.length > longest) return false;
    if (!this.#seen.has(network) && this.#seen.size >= everSeen) return false;
    this.#seen.add(network);
    return true;
  }
}
