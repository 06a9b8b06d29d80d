import type { DiscoveryStatus, NamespacesStatus, SourceName } from "../../lib/contract/status/AgentStatus.ts";
import { hashPeers, renderPeersJson } from "../../lib/contract/renderPeers.ts";
import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { Collection, KubeApi } from "../../lib/kube/KubeApi.ts";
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
import { ReflectorSet } from "../../lib/kube/reflector/ReflectorSet.ts";
import { Sources, type SourceSettings } from "./ClusterObserver.ts";

interface DiscoveryOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: SourceSettings;
  /** Called when the picture changes, including the first one, and at the first failed request. */
  readonly onChange: () => void;
  readonly metrics: DiscoveryMetrics;
  readonly heartbeat?: Heartbeat;
}

/** Milliseconds between two checks without events, at most the poll interval. */
const look = 10_000;

/** In milliseconds. Shorter watches cost more than they are worth. */
const shortestWatch = 5_000;

/** Milliseconds to collect changes, so that a rollout causes few updates. */
const collect = 50;

/** Part of the time that planning may take, however many slices change in a large cluster. */
const share = 0.1;

/** Maximum milliseconds between two plans for that reason. */
const longestRest = 1_000;

/** Maximum number of omissions, and of namespaces, in the status. */
const shown = 100;

/**
 * Keeps the agent's own picture of the validators up to date. While the API works, the picture is at most
 * `pollInterval` old. While the API fails, it stays unchanged and `age()` grows. A peer is removed only if the API
 * shows that it is gone.
 */
export class Discovery implements PeerViewReader {
  readonly #options: DiscoveryOptions;
  readonly #log: DiscoveryLog;
  readonly #caches: ReflectorSet;
  readonly #sources: Sources;
  readonly #notifier = new Notifier();
  #picture: PeerView | undefined;
  #hash: string | undefined;
  /** When the peers last changed, in monotonic milliseconds. */
  #changedAt: number | undefined;
  /** When the picture last matched the API, in monotonic milliseconds; set only while it lags behind the sources. */
  #provenAt: number | undefined;
  #source: SourceName | undefined;
  /** The inputs of the picture may have changed. */
  #news = true;
  #hasFailed = false;

  constructor(options: DiscoveryOptions) {
    this.#options = options;
    const { api, clock, random, settings } = options;
    this.#log = new DiscoveryLog(options.log);
    this.#caches = new ReflectorSet({
      api,
      clock,
      random,
      maxAge: Math.max(shortestWatch, settings.pollInterval),
      onChange: (before) => {
        this.#news = true;
        if (before !== undefined) this.#outrun(before);
        this.#notifier.notify();
      },
      onFailure: (collection, error) => this.#failed(collection, error),
      onRecovery: ({ kind }) => this.#log.recovered(kind),
    });
    this.#sources = new Sources(this.#caches, clock, settings);
  }

  current(): PeerView | undefined {
    return this.#picture;
  }

  age(): number {
    if (this.#picture === undefined) return Infinity;
    const now = this.#options.clock.monotonic();
    return Math.max(this.#sources.age(), now - (this.#provenAt ?? now));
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
    const picture = this.#picture ?? { peers: [], omissions: [] };
    const { peers, omissions } = picture;
    const failures = [...this.#sources.failures()].flatMap(([kind, error]) =>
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
      nobody: explainNobody(picture) ?? null,
      failures: Object.fromEntries(failures) as Record<string, string>,
    };
  }

  /** Runs until the signal aborts, then rejects with its reason. */
  async run(signal: AbortSignal): Promise<void> {
    const tasks = {
      watches: (inner: AbortSignal) => this.#caches.run(inner),
      picture: (inner: AbortSignal) => this.#loop(inner),
    };
    await runTasks(tasks, signal);
    signal.throwIfAborted();
  }

  async #loop(signal: AbortSignal): Promise<void> {
    const { clock, heartbeat, settings } = this.#options;
    const pause = Math.min(look, settings.pollInterval);
    for (;;) {
      if (this.#caches.alive()) heartbeat?.beat();
      const began = clock.monotonic();
      this.#look();
      const rested = began + Math.min(longestRest, (clock.monotonic() - began) / share);
      await this.#notifier.wait(clock, pause, signal);
      await clock.sleep(Math.max(collect, rested - clock.monotonic()), signal);
    }
  }

  /** The sources have newer content than the picture. */
  #outrun(before: number): void {
    const provenAt = this.#options.clock.monotonic() - before;
    if (Number.isFinite(provenAt)) this.#provenAt = Math.min(this.#provenAt ?? provenAt, provenAt);
  }

  #namespacesStatus(): NamespacesStatus | null {
    const counted = this.#sources.counted();
    if (counted === undefined) return null;
    const names = counted.which === "enabled" ? [...counted.names].sort() : [];
    const all = counted.which === "own" ? [counted.name] : names;
    return { counted: counted.which, names: all.slice(0, shown), count: all.length };
  }

  #look(): void {
    const observation = this.#news ? this.#sources.observe() : undefined;
    this.#noteSource();
    for (const [kind, error] of this.#sources.failures())
      this.#options.metrics.failing(kind, error !== undefined);
    if (observation) {
      this.#news = false;
      this.#log.counted(observation.counted);
      this.#log.staticPeers(observation.chart);
      const { peers: staticPeers } = observation.chart;
      this.#take({ ...planPeers(observation), ...(staticPeers && { staticPeers }) });
    }
    this.#options.metrics.aged(this.age());
  }

  #take(picture: PeerView): void {
    const { metrics, onChange } = this.#options;
    const before = this.#picture;
    const hash = hashPeers(renderPeersJson(picture.peers));
    this.#picture = picture;
    this.#provenAt = undefined;
    metrics.viewUpdated(
      countBy(picture.peers, (peer) => peer.network),
      countBy(picture.omissions, (omission) => omission.reason),
    );
    this.#log.omissions(before?.omissions ?? [], picture.omissions);
    if (hash !== this.#hash) {
      this.#hash = hash;
      this.#changedAt = this.#options.clock.monotonic();
      metrics.changed();
      this.#log.peers(before?.peers, picture.peers);
    } else if (before && isSamePeerView(before, picture)) return;
    onChange();
  }

  #noteSource(): void {
    const source = this.#sources.source();
    if (source === undefined || source === this.#source) return;
    this.#source = source;
    this.#options.metrics.sourceChanged(source);
    this.#log.source(source, this.#options.settings.discoverySource === "auto");
  }

  #failed({ kind }: Collection, error: ApiError): void {
    const expected = this.#sources.isExpected(kind, error);
    this.#log.failed(kind, error, expected);
    if (expected || this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.onChange();
  }
}
