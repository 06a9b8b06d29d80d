import { isDeepStrictEqual } from "node:util";
import { annotations, configMapKeys, names } from "../../../lib/contract/names.ts";
import { unknownNetwork } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { hashPeers, renderPeers } from "../../../lib/contract/renderPeers.ts";
import {
  compareRevisions,
  formatRevision,
  parseRevision,
  type Revision,
} from "../../../lib/contract/revision.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { ProcessClock } from "../../../testkit/time/ProcessClock.ts";
import { readList } from "./readList.ts";
import type { Trace } from "./Trace.ts";
import { addressOf, type Truth, truthEntry } from "./Truth.ts";

export interface StoredList extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** Milliseconds for which a view may be published, plus request latency and clock drift. */
const staleness = 100_000;

/** A shrunken list is checked twice. The first check precedes the write by at least this many milliseconds. */
const firstCheck = 25_000;

function peersOf(list: StoredList | undefined): readonly Peer[] | undefined {
  const parsed = readList(list?.data ?? {});
  return parsed.ok ? parsed.document.peers : undefined;
}

/** Invariants for every write of the list, under all faults. */
export class Rules {
  readonly violations: string[] = [];
  readonly #truth: Truth;
  readonly #trace: Trace;
  readonly #namespaces: readonly string[];
  readonly #now: () => number;
  /** Each serialized content that the shared list has had, and when it was replaced. */
  readonly #contents = new Map<string, number>();
  #stored: string | undefined;
  /** True if a user edited or deleted the list or the Lease since the last publication. Revisions may then repeat. */
  #touched = false;
  readonly #writers = new Map<number, string>();
  #highest: Revision = { epoch: 0, sequence: 0 };
  readonly #touchedCopies = new Set<string>();
  /** How often revisions have started over: after a user's edit, or when a deleted list was replaced. */
  #series = 0;
  /** By revision: the last series in which the list had that revision. */
  readonly #seriesOf = new Map<string, number>();
  /** By namespace: the series of its copy. */
  readonly #copied = new Map<string, number>();
  #publications = 0;
  #lastPublished: string | undefined;

  /** `namespaces`: the namespaces with a copy of the list. */
  constructor(truth: Truth, trace: Trace, namespaces: readonly string[], now: () => number) {
    this.#now = now;
    this.#namespaces = namespaces;
    this.#truth = truth;
    this.#trace = trace;
  }

  get publications(): number {
    return this.#publications;
  }

  violated(rule: string): void {
    this.#trace.add("violation", rule);
    this.violations.push(rule);
  }

  /** The copy in that namespace was edited or deleted. */
  copyTouched(namespace: string): void {
    this.#touchedCopies.add(namespace);
  }

  /** Records that a user edited or deleted the shared list, or deleted the Lease. */
  touched(): void {
    this.#touched = true;
    this.#lastPublished = undefined;
  }

  /** Records the shared list's current content. */
  stored({ data }: StoredList): void {
    if (this.#stored !== undefined) this.#contents.set(this.#stored, this.#now());
    this.#stored = JSON.stringify(data);
    this.#contents.set(this.#stored, Infinity);
  }

  /** Checks an agent's successful write. */
  published(writer: string, clock: ProcessClock, before: StoredList | undefined, after: StoredList): void {
    this.#publications += 1;
    this.stored(after);
    const revision = parseRevision(after.data?.[configMapKeys.revision] ?? "");
    const peers = peersOf(after);
    if (!revision || !peers) {
      this.violated(`${writer} published what can't be read`);
      return;
    }
    this.#trace.add(writer, `wrote ${formatRevision(revision)}: ${peers.map(truthEntry).join(", ")}`);
    this.#checkRevision(writer, revision);
    this.#checkContent(writer, clock, peers);
    this.#checkShrinking(writer, before, peers);
    this.#checkRendering(writer, after, peers);
    this.#checkNames(writer, before, peers);
    this.#lastPublished = after.data?.[configMapKeys.peersJson];
  }

  /** Checks entries that disappeared from an agent's view. The entries omit the network. */
  unseen(who: string, clock: ProcessClock, added: readonly string[], removed: readonly string[]): void {
    const allowed = this.#allowed(clock);
    for (const entry of this.#truth.current)
      if (removed.includes(entry.split("#")[0] ?? "") && this.#truth.wasShownThroughout(entry, allowed))
        this.violated(`${who} does not see ${entry} any more, which was there all the time`);
    const lost = new Set(removed.map(addressOf));
    for (const entry of added) lost.delete(addressOf(entry));
    if (lost.size === 0) return;
    for (const address of this.#truth.steadyAddresses(allowed))
      if (lost.has(address)) this.violated(`${who} loses the running validator at ${address}`);
  }

  /** Checks the provisioner's successful write of the list or a copy. */
  provisioned(writer: string, before: StoredList | undefined, after: StoredList): void {
    const { namespace = "" } = after.metadata;
    const revision = parseRevision(after.data?.[configMapKeys.revision] ?? "");
    this.#trace.add(
      writer,
      `wrote the list in ${namespace}: ${revision ? formatRevision(revision) : "none"}`,
    );
    const content = JSON.stringify(after.data);
    const known = this.#now() - (this.#contents.get(content) ?? -Infinity) <= staleness;
    // A deleted list is restored from whatever content survives.
    const remade =
      namespace === names.namespace && !before && (this.#contents.has(content) || this.#noCopyLeft());
    if (namespace !== names.namespace) this.#touchedCopies.delete(namespace);
    if (this.#contents.size > 0 && !known && !remade)
      this.violated(`${writer} wrote a list in ${namespace} that the shared one was not lately: ${content}`);
    if (namespace === names.namespace) {
      this.stored(after);
      if (!before) this.#series += 1;
      if (revision) this.#seriesOf.set(formatRevision(revision), this.#series);
    }
    const replaced = parseRevision(before?.data?.[configMapKeys.revision] ?? "");
    const back = revision && replaced && peersOf(before) && compareRevisions(revision, replaced) < 0;
    const series = revision ? this.#seriesOf.get(formatRevision(revision)) : undefined;
    const isOfSeries = this.#copied.get(namespace) === series;
    if (series !== undefined) this.#copied.set(namespace, series);
    if (back && isOfSeries)
      this.violated(
        `${writer} took the list in ${namespace} back from ${formatRevision(replaced)} to ${formatRevision(revision)}`,
      );
  }

  #noCopyLeft(): boolean {
    return this.#namespaces.every((namespace) => this.#touchedCopies.has(namespace));
  }

  /** Each epoch has one writer and increasing revisions, unless a user changes the list or the Lease. */
  #checkRevision(writer: string, revision: Revision): void {
    const text = formatRevision(revision);
    if (this.#touched) {
      this.#highest = { epoch: 0, sequence: 0 };
      this.#writers.clear();
      this.#series += 1;
      this.#touched = false;
    }
    this.#seriesOf.set(text, this.#series);
    if (compareRevisions(revision, this.#highest) <= 0)
      this.violated(`${writer} wrote ${text} after ${formatRevision(this.#highest)}`);
    this.#highest = revision;
    const first = this.#writers.get(revision.epoch) ?? writer;
    this.#writers.set(revision.epoch, first);
    if (first !== writer) this.violated(`${writer} wrote ${text}, in the epoch of ${first}`);
  }

  /** The list must include every entry that the API showed continuously, and no entry that is long gone. */
  #checkContent(writer: string, clock: ProcessClock, peers: readonly Peer[]): void {
    const allowed = this.#allowed(clock);
    const listed = new Set(peers.map((peer) => this.#truth.shownAs(peer)));
    for (const entry of listed)
      if (!this.#truth.wasShown(entry, allowed)) this.violated(`${writer} lists ${entry}, long gone`);
    for (const entry of this.#truth.current)
      if (!listed.has(entry) && this.#truth.wasShownThroughout(entry, allowed))
        this.violated(`${writer} leaves out ${entry}, which was there all the time`);
    for (const address of this.#truth.steadyAddresses(allowed))
      if (!peers.some(({ peerString }) => peerString === address))
        this.violated(`${writer} leaves out the running validator at ${address}`);
    if (peers.length === 0 && this.#truth.fewest(allowed, 0) > 0)
      this.violated(`${writer} lists nobody, and at no time was there nobody`);
  }

  /** A learned name stays as long as its Core keeps its network, regardless of the leader and whether or not the Core runs. */
  #checkNames(writer: string, before: StoredList | undefined, peers: readonly Peer[]): void {
    if (before?.data?.[configMapKeys.peersJson] !== this.#lastPublished) return;
    const named = new Set(
      peersOf(before)?.flatMap(({ name, network, peerString }) =>
        network === unknownNetwork ? [] : `${name}@${peerString}`,
      ),
    );
    for (const { name, network, peerString } of peers) {
      const isSteady = this.#truth.unnamed.get(peerString)?.passphrases.length === 1;
      const isLost = network === unknownNetwork && named.has(`${name}@${peerString}`);
      if (isSteady && isLost && !this.#truth.wasGlimpsed(peerString))
        this.violated(`${writer} forgets the network of ${name} at ${peerString}`);
    }
  }

  /** The allowed staleness of a process's view, in milliseconds. */
  #allowed(clock: ProcessClock): number {
    return staleness + (clock.stoodStill(staleness) ? clock.lastPause : 0);
  }

  /** Every key and annotation must agree with peers.json. */
  #checkRendering(writer: string, { data = {}, metadata }: StoredList, peers: readonly Peer[]): void {
    const { [configMapKeys.revision]: _revision, ...rest } = data;
    const hash = hashPeers(data[configMapKeys.peersJson] ?? "");
    if (!isDeepStrictEqual(rest, renderPeers(peers)) || metadata.annotations?.[annotations.hash] !== hash)
      this.violated(`${writer} published keys that do not go together`);
  }

  #checkShrinking(writer: string, before: StoredList | undefined, peers: readonly Peer[]): void {
    const stored = peersOf(before)?.length;
    if (stored === undefined || peers.length * 2 >= stored) return;
    if (this.#truth.fewest(2 * staleness, firstCheck) * 2 >= stored)
      this.violated(`${writer} went from ${stored} to ${peers.length} validators with no second look`);
  }
}

interface ObservedEntriesOptions {
  /** The observing process. */
  readonly who: string;
  readonly rules: Rules;
  /** Validators that users changed, by namespace and name. */
  readonly altered: ReadonlySet<string>;
}

/**
 * Tracks the entries (`NAMESPACE/NAME@ADDRESS`) that one process sees appear and disappear. An address belongs to one
 * pod, so it appears and disappears once. A process that sees it return has gone back in time. If the StellarNode also
 * changed, either order is valid, because StellarNodes and addresses may have independent watches.
 */
export class ObservedEntries {
  readonly #options: ObservedEntriesOptions;
  readonly #lost = new Set<string>();

  constructor(options: ObservedEntriesOptions) {
    this.#options = options;
  }

  changed(added: readonly string[], removed: readonly string[]): void {
    const { altered, rules, who } = this.#options;
    for (const entry of added)
      if (this.#lost.has(entry) && !altered.has(entry.split("@")[0] ?? ""))
        rules.violated(`${who} sees ${entry} again, which it has seen go`);
    for (const entry of removed) this.#lost.add(entry);
  }
}
