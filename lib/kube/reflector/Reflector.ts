import { backoffDelay } from "../../runtime/backoffDelay.ts";
import type { Clock } from "../../runtime/Clock.ts";
import type { Heartbeat } from "../../runtime/Heartbeat.ts";
import type { Random } from "../../runtime/Random.ts";
import { sleepWithHeartbeat } from "../../runtime/sleepWithHeartbeat.ts";
import { ApiError } from "../ApiError.ts";
import type { Collection, KubeApi, KubeList, WatchEnd, WatchEvent } from "../KubeApi.ts";
import { compareResourceVersions, type KubeObject, objectKey } from "../KubeObject.ts";
import { Freshness } from "./Freshness.ts";
import { type AfterWatch, planAfterWatch } from "./planAfterWatch.ts";
import { ObjectCache } from "./ObjectCache.ts";
import { PageDeadline } from "./PageDeadline.ts";

export interface ReflectorOptions {
  readonly api: Pick<KubeApi, "list" | "watch">;
  readonly clock: Clock;
  readonly random: Random;
  readonly collection: Collection;
  readonly metadataOnly?: boolean;
  /** Milliseconds, at least 5,000: the maximum age of the content while the API works, and the duration of a watch. */
  readonly maxAge: number;
  /**
   * Duration of the next watch in milliseconds, for callers that don't rely on `age()`, which grows with it.
   */
  readonly watchDuration?: () => number;
  /**
   * Milliseconds without an event before a watch is reopened, for objects that always change. Not counted as a
   * failure.
   */
  readonly maxSilence?: number;
  /** List again after each failure, for collections so small that a list costs no more than a watch. */
  readonly relistOnFailure?: boolean;
  /**
   * Called after one or more changes, and once after the first list. `previousAge` is the age of the previous content
   * in milliseconds, infinite at first.
   */
  readonly onChange: (previousAge: number) => void;
  /** Called after each failed request. */
  readonly onError?: (error: ApiError) => void;
  /** Called once when requests start to fail. */
  readonly onFailure?: (error: ApiError) => void;
  /** Called once when the first watch after a failure completes normally, 5 s after it was opened. */
  readonly onRecovery?: () => void;
  /** Beats at least every maxAge plus PageDeadline.longest, even if the API fails. */
  readonly heartbeat?: Heartbeat;
}

/** Milliseconds for which a list that is older than the cache is rejected. */
const staleListTimeoutMs = 60_000;

/** Seconds that the first watch after a failure lasts, so that recovery is confirmed soon even if nothing changes. */
const probeSeconds = 5;

/** Milliseconds by which a server may close a watch early or late. */
const latenessMs = 1_000;

/** How much slower than the server's clock this process's clock may run. */
const drift = 0.1;

/**
 * Keeps a collection in memory: one list, then watches that resume where the list ended.
 *
 * - An error never changes the content; `age()` says how stale it may be.
 * - Lists request the latest state, not the server's watch cache (`resourceVersion=0`). A server that lags behind
 *   could replace newer content with older, and `age()` would be a guess. Lists are rare: at the start, and if a
 *   watch can't resume.
 * - A list that is older than the cache counts as a failure, since the server lags behind. After 60 s, it
 *   is accepted: etcd was restored from a backup.
 * - After a failure, a list of one object shows the server's version. If it is older than ours, etcd was restored from
 *   a backup, and the content is listed again: a watch from a future version stays open without events (seen on 1.37).
 *   If that list fails only because the kind's conversion webhook is down, the watch may still work. It is tried, and
 *   the version is checked before the next one.
 * - A watch lasts maxAge. If the server ends it on time, it was alive and had nothing more to send. An unchanged
 *   collection of any size therefore costs one request per maxAge, and `age()` exceeds maxAge only by the time it
 *   takes to open the next watch. Bookmarks are not enough: a server sends one only if the resource has changed
 *   somewhere since the watch began (seen on 1.37; cache_watcher.go, `process`).
 * - Failures are retried after 1 s, doubling up to 30 s with jitter, or after Retry-After if that is longer.
 * - With `watchDuration` or `maxSilence`, a watch lasts longer than maxAge, and only its events confirm the
 *   content.
 */
export class Reflector<T extends KubeObject> {
  readonly #options: ReflectorOptions;
  readonly #cache = new ObjectCache<T>();
  #resourceVersion: string | undefined;
  readonly #freshness: Freshness;
  /** The latest version seen in a list or an event; `""` before the first. */
  #newest = "";
  #behindSince: number | undefined;
  #failure: ApiError | undefined;
  #attempt = 0;
  readonly #pageDeadline = new PageDeadline();
  /** True if the server's version could not be checked before the last watch. */
  #versionUnchecked = false;
  /** Keys seen so far in a watch that starts by replaying the current state. */
  #replayed: Set<string> | undefined;

  constructor(options: ReflectorOptions) {
    this.#options = options;
    this.#freshness = new Freshness(options.clock, options.maxAge);
  }

  /** By `namespace/name`. The map is live. */
  items(): ReadonlyMap<string, T> {
    return this.#cache.items();
  }

  /** True after the first complete list. */
  synced(): boolean {
    return this.#freshness.known();
  }

  /**
   * Milliseconds since the content was last confirmed to match the API. A list confirms it, and so does a watch that
   * the server ended on time. An event or a bookmark confirms it only if nothing has failed and the last confirmation
   * is no older than maxAge. Infinite before the first list.
   */
  age(): number {
    return this.#freshness.age();
  }

  /** The latest failure; undefined once a watch has completed normally since. */
  failure(): ApiError | undefined {
    return this.#failure;
  }

  /** Runs until the signal aborts; rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      signal.throwIfAborted();
      this.#options.heartbeat?.beat();
      const after = await this.#step(signal);
      if (after.failure) this.#fail(after.failure);
      if (after.next === "list" || (after.pause && this.#options.relistOnFailure))
        this.#resourceVersion = undefined;
      if (after.pause) await this.#backOff(after.failure, signal);
    }
  }

  async #step(signal: AbortSignal): Promise<AfterWatch> {
    const known = this.#resourceVersion;
    if (known === undefined) {
      const failure = await this.#list(signal);
      // More time does not help a small collection: a timeout means that the answer was lost.
      if (failure?.reason === "Timeout" && !this.#options.relistOnFailure) this.#pageDeadline.extend();
      if (failure) return { next: "list", pause: true, failure };
    } else if (this.#freshness.failing() || this.#versionUnchecked) {
      const restored = await this.#checkVersion(known, signal);
      if (restored) return restored;
    }
    return this.#watch(this.#resourceVersion ?? "", known === undefined, signal);
  }

  async #list(signal: AbortSignal): Promise<ApiError | undefined> {
    const { api, clock, collection, heartbeat, metadataOnly = false } = this.#options;
    const started = clock.monotonic();
    const onPage = (): void => heartbeat?.beat();
    try {
      const deadline = this.#pageDeadline.milliseconds;
      const list = await api.list<T>(collection, { signal, metadataOnly, onPage, deadline });
      if (this.#isBehind(list)) return behind();
      this.#behindSince = undefined;
      const first = !this.synced();
      const previousAge = this.age();
      const changed = this.#cache.replace(list.items);
      this.#resourceVersion = list.resourceVersion;
      this.#newest = list.resourceVersion;
      this.#freshness.listed(started);
      if (first || changed) this.#options.onChange(previousAge);
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof ApiError) return error;
      throw error;
    }
  }

  /** Undefined if a watch should be tried at this version. */
  async #checkVersion(known: string, signal: AbortSignal): Promise<AfterWatch | undefined> {
    const { api, collection } = this.#options;
    // With a selector, a server without a watch cache reads until an object matches.
    const { labelSelector: _selector, ...whole } = collection;
    try {
      const { resourceVersion } = await api.list(whole, { signal, metadataOnly: true, limit: 1 });
      this.#versionUnchecked = false;
      const isOlder = (compareResourceVersions(resourceVersion, known) ?? 0) < 0;
      return isOlder ? { next: "list", pause: false } : undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      // This Status has neither a reason nor causes: only its text distinguishes it from other failures.
      this.#versionUnchecked = error.status === 500 && error.message.includes("conversion webhook for");
      if (this.#versionUnchecked) return undefined;
      return planAfterWatch({
        end: { reason: "failed", error },
        responded: false,
        listed: false,
        aged: false,
      });
    }
  }

  #isBehind({ items, resourceVersion }: KubeList<T>): boolean {
    const now = this.#options.clock.monotonic();
    const older = (compareResourceVersions(resourceVersion, this.#newest) ?? 0) < 0;
    if (!older && !this.#cache.isBehind(items)) this.#behindSince = undefined;
    else this.#behindSince ??= now;
    return this.#behindSince !== undefined && now - this.#behindSince < staleListTimeoutMs;
  }

  async #watch(resourceVersion: string, listed: boolean, signal: AbortSignal): Promise<AfterWatch> {
    const { api, clock, collection, metadataOnly = false } = this.#options;
    const timeoutSeconds = this.#freshness.failing() ? probeSeconds : this.#durationSeconds();
    const maxSilence = Math.min(timeoutSeconds * 1_000 + latenessMs, this.#options.maxSilence ?? Infinity);
    const options = { resourceVersion, timeoutSeconds, maxSilence, metadataOnly, signal };
    this.#replayed = resourceVersion === "" ? new Set() : undefined;
    const expectedEnd = clock.monotonic() + timeoutSeconds * 1_000 * (1 - drift) - latenessMs;
    let responded = false;
    for await (const event of api.watch<T>(collection, options)) {
      if (event.type === "ENDED") {
        const onTime = event.end.reason === "closed" && clock.monotonic() >= expectedEnd;
        if (onTime) this.#onWatchCompleted();
        return this.#ended(event.end, responded || onTime, listed, signal);
      }
      responded = true;
      this.#apply(event);
      this.#onResponse();
    }
    signal.throwIfAborted();
    throw new Error("a watch ended without a reason");
  }

  #ended(end: WatchEnd, responded: boolean, listed: boolean, signal: AbortSignal): AfterWatch {
    if (end.reason === "aborted") {
      signal.throwIfAborted();
      throw new Error("a watch was aborted unexpectedly");
    }
    const isStalled =
      end.reason === "silent" && this.#options.maxSilence !== undefined && !this.#freshness.failing();
    if (isStalled) return { next: "watch", pause: false };
    return planAfterWatch({ end, responded, listed, aged: this.age() >= this.#options.maxAge });
  }

  #durationSeconds(): number {
    const { maxAge, random, watchDuration } = this.#options;
    // Jitter, so that watches that started together do not end together.
    const milliseconds = watchDuration ? watchDuration() * (1 - random.next() / 10) : maxAge;
    return Math.max(probeSeconds, Math.floor(milliseconds / 1_000));
  }

  #onResponse(): void {
    this.#options.heartbeat?.beat();
    this.#attempt = 0;
    this.#freshness.eventSeen();
  }

  /** The server ended a watch on time. */
  #onWatchCompleted(): void {
    this.#onResponse();
    this.#failure = undefined;
    if (this.#freshness.watchCompleted()) this.#options.onRecovery?.();
  }

  #apply(event: Exclude<WatchEvent<T>, { readonly type: "ENDED" }>): void {
    if (event.type === "BOOKMARK") {
      this.#resourceVersion = event.resourceVersion;
      this.#newest = event.resourceVersion;
      this.#endReplay();
      return;
    }
    // A replay is not ordered by version; only its bookmark gives the version to resume from.
    if (!this.#replayed) this.#resourceVersion = event.object.metadata.resourceVersion ?? "";
    if (!this.#replayed) this.#newest = this.#resourceVersion ?? "";
    this.#replayed?.add(objectKey(event.object));
    if (this.#cache.apply(event.type, event.object)) this.#options.onChange(this.age());
  }

  /** An object deleted between list and watch appears neither in the replay nor in an event. */
  #endReplay(): void {
    const replayed = this.#replayed;
    this.#replayed = undefined;
    if (replayed && this.#cache.keep(replayed)) this.#options.onChange(this.age());
  }

  #fail(error: ApiError): void {
    this.#failure = error;
    this.#options.onError?.(error);
    if (this.#freshness.failed()) this.#options.onFailure?.(error);
  }

  async #backOff(failure: ApiError | undefined, signal: AbortSignal): Promise<void> {
    const { random } = this.#options;
    const delay = backoffDelay(this.#pageDeadline.retryPolicy(failure), this.#attempt, random);
    this.#attempt += 1;
    await sleepWithHeartbeat(Math.max(delay, failure?.retryAfter ?? 0), this.#options, signal);
  }
}

function behind(): ApiError {
  const message = "the API server returned older content than before";
  return new ApiError({ status: 0, reason: "InvalidAnswer", message });
}
