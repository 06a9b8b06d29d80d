import type { WatchEnd, WatchOptions } from "../../../lib/kube/KubeApi.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import type { ObjectStore } from "./ObjectStore.ts";
import { refusals } from "./refusals.ts";
import { selectChange, type SelectedChange, type Selection } from "./Selection.ts";

/** Parses a resourceVersion. Both `""` and `"0"` mean no specific version. Throws the server's 400. */
export function parseVersion(resourceVersion: string): number {
  if (!/^[0-9]*$/.test(resourceVersion))
    throw refusals.badRequest(`invalid resource version: ${JSON.stringify(resourceVersion)}`);
  return Number(resourceVersion);
}

type Sent = SelectedChange | { readonly type: "BOOKMARK"; readonly resourceVersion: string };

/** Milliseconds between bookmarks, and from the last bookmark to the end of the watch. */
const bookmarkPeriod = 60_000;

const lastBookmark = 2_000;

/** A watch on a store. It ends by the requested timeout, and sends bookmarks only if the store has changed. */
export class StoreWatch {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #selection: Selection;
  readonly #options: WatchOptions;
  readonly #changed = new Notifier();
  readonly #waiting: Sent[] = [];
  readonly #end: number;
  readonly #begun: number;
  #bookmark: number;

  /** Throws the server's 400 or 410. */
  constructor(store: ObjectStore, clock: Clock, selection: Selection, options: WatchOptions) {
    this.#store = store;
    this.#clock = clock;
    this.#selection = selection;
    this.#options = options;
    this.#begun = this.#replay(options.resourceVersion);
    const now = clock.monotonic();
    this.#end = now + options.timeoutSeconds * 1000;
    this.#bookmark = this.#nextBookmark(now);
  }

  /** Yields the events, then returns the reason that the watch ended. */
  async *run(): AsyncGenerator<Sent, WatchEnd, undefined> {
    const { signal, maxSilence } = this.#options;
    const unsubscribe = this.#store.subscribe((change) => {
      // A watch from a future version sends nothing until the store passes that version.
      if (change.version > this.#begun) this.#take(selectChange(change, this.#selection));
    });
    let silent = this.#clock.monotonic() + maxSilence;
    try {
      for (;;) {
        if (signal.aborted) return { reason: "aborted" };
        const sent = this.#waiting.shift() ?? this.#dueBookmark();
        if (sent) {
          yield sent;
          silent = this.#clock.monotonic() + maxSilence;
          continue;
        }
        const now = this.#clock.monotonic();
        if (now >= this.#end) return { reason: "closed" };
        if (now >= silent) return { reason: "silent" };
        await this.#wait(Math.min(this.#end, silent, this.#bookmark) - now, signal);
      }
    } finally {
      unsubscribe();
    }
  }

  async #wait(milliseconds: number, signal: AbortSignal): Promise<void> {
    try {
      await this.#changed.wait(this.#clock, milliseconds, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Queues the past events for `resourceVersion`, and returns the version that this watch starts after. */
  #replay(resourceVersion: string): number {
    const version = parseVersion(resourceVersion);
    if (version === 0) {
      const { type, namespace } = this.#selection;
      for (const object of this.#store.list(type, namespace))
        if (this.#selection.has(object)) this.#take({ type: "ADDED", object });
      return this.#store.version;
    }
    const past = this.#store.changesAfter(version);
    if (!past) throw refusals.expired(resourceVersion, this.#store.oldest);
    for (const change of past) this.#take(selectChange(change, this.#selection));
    return version;
  }

  #take(change: SelectedChange | undefined): void {
    if (!change) return;
    this.#waiting.push(change);
    this.#changed.notify();
  }

  #dueBookmark(): Sent | undefined {
    const now = this.#clock.monotonic();
    if (now < this.#bookmark) return undefined;
    this.#bookmark = this.#nextBookmark(now);
    if (this.#store.version <= this.#begun) return undefined;
    return { type: "BOOKMARK", resourceVersion: String(this.#store.version) };
  }

  #nextBookmark(now: number): number {
    const last = this.#end - lastBookmark;
    if (now >= last) return Number.POSITIVE_INFINITY;
    return Math.min(now + bookmarkPeriod, last);
  }
}
