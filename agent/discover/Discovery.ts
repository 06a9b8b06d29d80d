import type { DiscoveryStatus, NamespacesStatus, SourceName } from "../../lib/contract/status/AgentStatus.ts";
import { hashPeers, renderPeersJson } from "../../lib/contract/renderPeers.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { Collection, KubeApi } from "../../lib/kube/KubeApi.ts";
import { type Cache, ReflectorSet } from "../../lib/kube/reflector/ReflectorSet.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import { isSamePeerView, type PeerView, type PeerViewReader } from "../PeerView.ts";
import { DiscoveryLog } from "./DiscoveryLog.ts";
import type { DiscoveryMetrics } from "./DiscoveryMetrics.ts";
import { countBy, explainNobody, sampleOmissions } from "./plan/omissions.ts";
import { planPeers } from "./plan/planPeers.ts";
import { ClusterObserver, type SourceObservation, type SourceSettings } from "./ClusterObserver.ts";

interface DiscoveryOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: SourceSettings;
  /** Called when the view changes, including the first one, and at the first failed request. */
  readonly onChange: () => void;
  readonly metrics: DiscoveryMetrics;
  readonly heartbeat?: Heartbeat;
}

/** Milliseconds between two syncs without events, unless the poll interval is shorter. */
const resyncPeriodMs = 10_000;

/** In milliseconds. Shorter watches cost more than they are worth. */
const shortestWatchMs = 5_000;

/** Milliseconds to collect changes, so that a rollout causes few updates. */
const debounceMs = 50;

/** The largest fraction of time that planning may take, even if slices change constantly in a large cluster. */
const share = 0.1;

/** Maximum milliseconds by which that limit delays a sync. */
const longestDelayMs = 1_000;

/** Maximum number of omissions, and of namespaces, in the status. */
const shown = 100;

/**
 * Keeps the agent's own view of the validators up to date. While the API works, the view is at most
 * `pollInterval` old. While the API fails, it stays unchanged and `age()` grows. A peer is removed only if the API
 * shows that it is gone.
 */
export class Discovery implements PeerViewReader {
  readonly #options: DiscoveryOptions;
  readonly #log: DiscoveryLog;
  readonly #reflectors: ReflectorSet;
  readonly #observer: ClusterObserver;
  readonly #notifier = new Notifier();
  #view: PeerView | undefined;
  /** The caches that determine the age of the view. */
  #inputs: readonly Cache[] = [];
  #hash: string | undefined;
  /** When the peers last changed, in monotonic milliseconds. */
  #changedAt: number | undefined;
  /** When the view last matched the API, in monotonic milliseconds; set only while it lags behind the caches. */
  #confirmedAt: number | undefined;
  #source: SourceName | undefined;
  /** True if a cache may have changed since the view was built. */
  #dirty = true;
  #hasFailed = false;

  constructor(options: DiscoveryOptions) {
    this.#options = options;
    const { api, clock, random, settings } = options;
    this.#log = new DiscoveryLog(options.log);
    this.#reflectors = new ReflectorSet({
      api,
      clock,
      random,
      maxAge: Math.max(shortestWatchMs, settings.pollInterval),
      onChange: (previousAge) => {
        this.#dirty = true;
        if (previousAge !== undefined) this.#markBehind(previousAge);
        this.#notifier.notify();
      },
      onFailure: (collection, error) => this.#failed(collection, error),
      onRecovery: ({ kind }) => this.#log.recovered(kind),
    });
    this.#observer = new ClusterObserver(this.#reflectors, clock, settings);
  }

  current(): PeerView | undefined {
    return this.#view;
  }

  age(): number {
    if (this.#view === undefined) return Infinity;
    const now = this.#options.clock.monotonic();
    const ages = this.#inputs.map(({ reflector }) => reflector.age());
    return Math.max(...ages, now - (this.#confirmedAt ?? now));
  }

  unchangedFor(): number {
    const now = this.#options.clock.monotonic();
    return now - (this.#changedAt ?? now);
  }

  hasFailed(): boolean {
    return this.#hasFailed;
  }

  hash(): string | undefined {
    return this.#hash;
  }

  status(): DiscoveryStatus {
    const view = this.#view ?? { peers: [], omissions: [] };
    const { peers, omissions } = view;
    const failures = [...this.#observer.failures(this.#reflectors.caches())].flatMap(([kind, error]) =>
      error ? [[kind, error.message]] : [],
    );
    const age = this.age();
    return {
      configured: this.#options.settings.discoverySource,
      source: this.#source ?? null,
      ageSeconds: Number.isFinite(age) ? Math.round(age / 100) / 10 : null,
      hash: this.#hash ?? null,
      peers: peers.length,
      peersByNetwork: Object.fromEntries(countBy(peers, (peer) => peer.network)),
      namespaces: this.#namespacesStatus(),
      omissions: sampleOmissions(omissions, shown),
      omissionCount: omissions.length,
      nobody: explainNobody(view) ?? null,
      failures: Object.fromEntries(failures) as Record<string, string>,
    };
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const tasks = {
      watches: (inner: AbortSignal) => this.#reflectors.run(inner),
      view: (inner: AbortSignal) => this.#loop(inner),
    };
    await runTasks(tasks, signal);
    signal.throwIfAborted();
  }

  async #loop(signal: AbortSignal): Promise<void> {
    const { clock, heartbeat, settings } = this.#options;
    const pause = Math.min(resyncPeriodMs, settings.pollInterval);
    for (;;) {
      if (this.#reflectors.alive()) heartbeat?.beat();
      const began = clock.monotonic();
      this.#sync();
      const notBefore = began + Math.min(longestDelayMs, (clock.monotonic() - began) / share);
      await this.#notifier.wait(clock, pause, signal);
      await clock.sleep(Math.max(debounceMs, notBefore - clock.monotonic()), signal);
    }
  }

  /** Records that a cache is newer than the view. `previousAge` is the age of its content before the change. */
  #markBehind(previousAge: number): void {
    const confirmedAt = this.#options.clock.monotonic() - previousAge;
    if (Number.isFinite(confirmedAt))
      this.#confirmedAt = Math.min(this.#confirmedAt ?? confirmedAt, confirmedAt);
  }

  #namespacesStatus(): NamespacesStatus | null {
    const counted = this.#observer.counted();
    if (counted === undefined) return null;
    const names = counted.which === "enabled" ? [...counted.names].sort() : [];
    const all = counted.which === "own" ? [counted.name] : names;
    return { counted: counted.which, names: all.slice(0, shown), count: all.length };
  }

  /** Builds a new view if a cache changed, and reports the state of the watches. */
  #sync(): void {
    const { metrics } = this.#options;
    const observation = this.#dirty ? this.#observe() : undefined;
    if (observation) this.#inputs = observation.caches;
    this.#noteSource();
    for (const [kind, error] of this.#observer.failures(this.#reflectors.caches()))
      metrics.failing(kind, error !== undefined);
    if (observation) {
      this.#dirty = false;
      this.#log.counted(observation.counted);
      this.#log.staticPeers(observation.chart);
      const { peers: staticPeers } = observation.chart;
      this.#setView({ ...planPeers(observation), ...(staticPeers && { staticPeers }) });
    }
    metrics.aged(this.age());
  }

  /** Reads the caches, and stops the watches that are no longer needed. */
  #observe(): SourceObservation | undefined {
    const observation = this.#observer.observe();
    this.#reflectors.prune();
    return observation;
  }

  #setView(view: PeerView): void {
    const { metrics, onChange } = this.#options;
    const before = this.#view;
    const hash = hashPeers(renderPeersJson(view.peers));
    this.#view = view;
    this.#confirmedAt = undefined;
    metrics.viewUpdated(
      countBy(view.peers, (peer) => peer.network),
      countBy(view.omissions, (omission) => omission.reason),
    );
    this.#log.omissions(before?.omissions ?? [], view.omissions);
    if (hash !== this.#hash) {
      this.#hash = hash;
      this.#changedAt = this.#options.clock.monotonic();
      metrics.changed();
      this.#log.peers(before?.peers, view.peers);
    } else if (before && isSamePeerView(before, view)) return;
    onChange();
  }

  #noteSource(): void {
    const source = this.#observer.source();
    if (this.#inputs.length === 0 || source === this.#source) return;
    this.#source = source;
    this.#options.metrics.sourceChanged(source);
    this.#log.source(source, this.#options.settings.discoverySource === "auto");
  }

  #failed({ kind }: Collection, error: ApiError): void {
    const expected = this.#observer.isExpected(kind, error);
    this.#log.failed(kind, error, expected);
    if (expected || this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.onChange();
  }
}
