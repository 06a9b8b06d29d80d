import { networkOf, unknownNetwork } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";

/** Formats a listed validator as a string for comparison. */
export function truthEntry({
  namespace,
  name,
  peerString,
  network,
}: Pick<Peer, "namespace" | "name" | "peerString" | "network">): string {
  return `${namespace}/${name}@${peerString}#${network}`;
}

/** The `ip:port` in an entry, with or without its network. */
export function addressOf(entry: string): string {
  return /@([^#]*)/.exec(entry)?.[1] ?? "";
}

interface Interval {
  readonly from: number;
  to: number;
}

/** The history of the entries that the API has shown, in true time. */
export class Truth {
  /** The past and present Cores whose networks the API does not show, by address. */
  readonly unnamed = new Map<string, CoreModel>();
  /** The passphrases of networks that the API shows by a label alone, since their StellarNodes went with the CRD. */
  readonly labeledOnly = new Set<string>();
  readonly #now: () => number;
  readonly #shown = new Map<string, Interval[]>();
  readonly #glimpsed = new Set<string>();
  readonly #counts: { readonly at: number; readonly count: number }[] = [{ at: 0, count: 0 }];
  /** Since when each current address has been shown, under whichever name. */
  #addresses: ReadonlyMap<string, number> = new Map();
  #current: ReadonlySet<string> = new Set();

  constructor(now: () => number) {
    this.#now = now;
  }

  get current(): ReadonlySet<string> {
    return this.#current;
  }

  /** A listed entry as the API shows it: without a name that the leader rightly learned from the Core. */
  shownAs(peer: Peer): string {
    const isLearned = this.unnamed.get(peer.peerString)?.passphrases.map(networkOf).includes(peer.network);
    return truthEntry(isLearned === true ? { ...peer, network: unknownNetwork } : peer);
  }

  /** Sets the entries that the API shows from now on. */
  set(entries: ReadonlySet<string>): void {
    const now = this.#now();
    for (const entry of this.#current) if (!entries.has(entry)) this.#last(entry).to = now;
    for (const entry of entries) if (!this.#current.has(entry)) this.#begin(entry, now);
    this.#current = entries;
    this.#addresses = new Map(
      [...entries].map(addressOf).map((address) => [address, this.#addresses.get(address) ?? now]),
    );
    this.#counts.push({ at: now, count: entries.size });
  }

  /**
   * Records an entry that never existed but that a watcher may briefly see, because simultaneous changes to two objects
   * reach watchers in any order. `isMisplaced`: its network is wrong, not just its name.
   */
  glimpse(entry: string, isMisplaced = true): void {
    this.#begin(entry, this.#now()).to = this.#now();
    if (isMisplaced) this.#glimpsed.add(entry);
  }

  /** True if a watcher may have seen this address on a network that it was never on. */
  wasGlimpsed(address: string): boolean {
    return [...this.#glimpsed].some((entry) => entry.includes(`@${address}#`));
  }

  /** True when it was shown at some moment of the last `milliseconds`. */
  wasShown(entry: string, milliseconds: number): boolean {
    const from = this.#now() - milliseconds;
    return (this.#shown.get(entry) ?? []).some(({ to }) => to >= from);
  }

  /** True when it was shown all through the last `milliseconds`. */
  wasShownThroughout(entry: string, milliseconds: number): boolean {
    const from = this.#now() - milliseconds;
    return this.#current.has(entry) && this.#last(entry).from <= from;
  }

  /** The addresses that were shown all through the last `milliseconds`, even if their StellarNodes came or went. */
  steadyAddresses(milliseconds: number): readonly string[] {
    const from = this.#now() - milliseconds;
    return [...this.#addresses].flatMap(([address, since]) => (since <= from ? address : []));
  }

  /** The smallest number of entries from `oldest` to `newest` milliseconds ago. */
  fewest(oldest: number, newest: number): number {
    const [from, to] = [this.#now() - oldest, this.#now() - newest];
    const relevant = this.#counts.filter(
      ({ at }, index) => at <= to && (this.#counts[index + 1]?.at ?? Infinity) >= from,
    );
    return Math.min(...relevant.map(({ count }) => count));
  }

  #begin(entry: string, now: number): Interval {
    const intervals = this.#shown.get(entry) ?? [];
    this.#shown.set(entry, intervals);
    const interval = { from: now, to: Infinity };
    intervals.push(interval);
    return interval;
  }

  #last(entry: string): Interval {
    const last = this.#shown.get(entry)?.at(-1);
    if (!last) throw new Error(`${entry} was never shown`);
    return last;
  }
}
