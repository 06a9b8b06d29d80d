import type { AgentStatus } from "../lib/contract/status/AgentStatus.ts";
import { formatLeaseHolder } from "../lib/contract/leaseHolder.ts";
import { LeaderElector } from "../lib/kube/election/LeaderElector.ts";
import { EventRecorder } from "../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../lib/kube/KubeApi.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import { Heartbeat } from "../lib/runtime/Heartbeat.ts";
import type { Log } from "../lib/runtime/Log.ts";
import { NestedAbort } from "../lib/runtime/NestedAbort.ts";
import { Notifier } from "../lib/runtime/Notifier.ts";
import type { Random } from "../lib/runtime/Random.ts";
import { type Task, runTasks } from "../lib/runtime/runTasks.ts";
import type { AgentSettings } from "./agentSettings.ts";
import { Applier } from "./apply/Applier.ts";
import type { ApplyMetrics } from "./apply/report/ApplyReport.ts";
import { PeerSelection } from "./apply/choose/PeerSelection.ts";
import { mayLead, isViewRecent, isPreferredCandidate } from "./candidacy.ts";
import type { CoreApi } from "./core/CoreApi.ts";
import type { PeerProbe } from "./core/PeerProbe.ts";
import { Discovery, type DiscoveryMetrics } from "./discover/Discovery.ts";
import { MountedList, type MountedMetrics } from "./files/MountedList.ts";
import type { DirectoryAccess } from "./files/readMountedFiles.ts";
import { PodEvents } from "./PodEvents.ts";
import { Publisher } from "./publish/Publisher.ts";
import type { PublishMetrics } from "./publish/PublisherLog.ts";
import { type DeprecatedStatus, withDeprecatedFields } from "./status/deprecated.ts";

export interface AgentMetricsSinks {
  readonly discovery: DiscoveryMetrics;
  readonly publish: PublishMetrics;
  readonly apply: ApplyMetrics & MountedMetrics;
  /** Whether this agent publishes; undefined while it does not take part in the election. */
  readonly leading: (leading: boolean | undefined) => void;
}

export interface AgentOptions {
  readonly settings: AgentSettings;
  readonly api: KubeApi;
  readonly core: CoreApi;
  readonly probe: PeerProbe;
  /** Access to the mounted directory, by default through the file system. */
  readonly directoryAccess?: DirectoryAccess;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: AgentMetricsSinks;
  readonly version: string;
  /** Called when the agent learns its network. */
  readonly onNetwork: (network: string) => void;
}

/** Reports the agent's Events. */
const controller = "peer-discovery.stellar.org/agent";

/** Longest milliseconds between two heartbeats of the election. */
const electionPeriod = 15_000;

/** Milliseconds between two checks whether this agent sees enough to lead. */
const look = 5_000;

/** Connects all loops of one agent. It opens no socket and does not touch the process. */
export class Agent {
  readonly heartbeats: Heartbeat[] = [];
  readonly #options: AgentOptions;
  readonly #recorder: EventRecorder;
  readonly #discovery: Discovery;
  readonly #publisher: Publisher;
  readonly #elector: LeaderElector;
  readonly #mounted: MountedList;
  readonly #selection: PeerSelection;
  readonly #applier: Applier;
  readonly #election: Heartbeat;
  readonly #pictured = new Notifier();
  #started = false;
  #takesPart = false;
  #stands = false;

  constructor(options: AgentOptions) {
    this.#options = options;
    const { metrics, settings } = options;
    this.#recorder = new EventRecorder({ ...options, controller, instance: settings.pod.name });
    const events = new PodEvents(this.#recorder, settings.pod);
    const picture = new Discovery({
      ...options,
      metrics: metrics.discovery,
      heartbeat: this.#heartbeat("discovery", settings.pollInterval),
      onChange: () => this.#onPicture(),
    });
    this.#discovery = picture;
    this.#publisher = this.#createPublisher(events);
    this.#election = this.#heartbeat("election", electionPeriod);
    this.#elector = this.#createElector();
    const mounted = new MountedList({
      ...options,
      directory: settings.peersDirectory,
      metrics: metrics.apply,
      heartbeat: this.#heartbeat("mounted list", 30_000),
      events,
      onChange: () => this.#applier.notify(),
    });
    this.#mounted = mounted;
    this.#selection = new PeerSelection({
      ...options,
      picture,
      mounted,
      staticPeers: settings.staticPeers,
      onlyNamespace: settings.discoveryNamespaces === "own" ? settings.pod.namespace : undefined,
    });
    this.#applier = new Applier({
      ...options,
      selection: this.#selection,
      mounted,
      metrics: metrics.apply,
      heartbeat: this.#heartbeat("apply", 30_000),
      onNetwork: (network) => {
        options.onNetwork(network);
        this.#publisher.notify();
      },
      events,
    });
  }

  /** Runs until the signal aborts, and releases leadership before it settles. Rejects if a loop fails. */
  async run(signal: AbortSignal): Promise<void> {
    const { log, settings, version } = this.#options;
    log.info(
      {
        event: "agent.started",
        version,
        source: settings.discoverySource,
        namespaces: settings.discoveryNamespaces,
        reload: settings.reload,
      },
      `agent ${version} started for ${settings.pod.namespace}/${settings.pod.name}, Core at ${settings.coreUrl}`,
    );
    this.#started = true;
    const tasks: Readonly<Record<string, Task>> = {
      discovery: (inner) => this.#discovery.run(inner),
      election: (inner) => this.#elect(inner),
      "mounted list": (inner) => this.#mounted.run(inner),
      apply: (inner) => this.#applier.run(inner),
      events: (inner) => this.#recorder.run(inner),
    };
    await runTasks(tasks, signal);
  }

  /** True once the loops run, and from then on. */
  started(): boolean {
    return this.#started;
  }

  /** The answer to `/status`. */
  status(): AgentStatus & DeprecatedStatus {
    const { settings, version } = this.#options;
    return withDeprecatedFields({
      version,
      pod: settings.pod,
      identity: this.#identity(),
      leadership: this.#takesPart ? this.#elector.leadership() : { role: "unknown" },
      discovery: this.#discovery.status(),
      publish: this.#publisher.status(),
      peers: this.#selection.status(),
      file: this.#mounted.status(),
      apply: this.#applier.status(),
    });
  }

  #heartbeat(name: string, period: number): Heartbeat {
    const heartbeat = new Heartbeat(name, this.#options.clock, period);
    this.heartbeats.push(heartbeat);
    return heartbeat;
  }

  #createPublisher(events: PodEvents): Publisher {
    const { metrics, settings } = this.#options;
    return new Publisher({
      ...this.#options,
      configMap: { namespace: settings.peersNamespace, name: settings.peersConfigMap },
      holder: this.#identity(),
      picture: this.#discovery,
      passphrase: () => this.#applier.passphrase(),
      metrics: metrics.publish,
      events,
    });
  }

  #createElector(): LeaderElector {
    const { metrics, settings } = this.#options;
    return new LeaderElector({
      ...this.#options,
      lease: { namespace: settings.peersNamespace, name: settings.peersLease },
      identity: this.#identity(),
      stands: () => this.#stands,
      lead: (term, signal) => this.#publisher.lead(term, signal),
      onChange: ({ role }) => metrics.leading(role === "leading"),
      heartbeat: this.#election,
    });
  }

  /** Takes part in the election while this agent may lead, and leaves the Lease alone otherwise. */
  async #elect(signal: AbortSignal): Promise<void> {
    const { leading } = this.#options.metrics;
    for (;;) {
      // A blind agent counts as one that does not lead, for the alert that nobody does.
      leading(this.#mayLead() ? false : undefined);
      await this.#awaitRight(true, signal);
      this.#takesPart = true;
      leading(false);
      const stop = new NestedAbort(signal);
      const tasks: Readonly<Record<string, Task>> = {
        election: (inner) => this.#elector.run(inner),
        "right to lead": async (inner) => {
          await this.#awaitRight(false, inner);
          stop.abort();
        },
      };
      await runTasks(tasks, stop.signal);
      stop.release();
      signal.throwIfAborted();
      this.#takesPart = false;
      if (!isViewRecent(this.#discovery.age()))
        this.#options.log.warn(
          { event: "leader.failed" },
          "no candidate until it can read the validators again: it could not for three minutes",
        );
    }
  }

  #mayLead(): boolean {
    return mayLead(this.#options.settings, this.#discovery.current());
  }

  /** Waits until this agent may lead and sees enough for it, or until that ends. */
  async #awaitRight(wanted: boolean, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while ((this.#mayLead() && isViewRecent(this.#discovery.age())) !== wanted) {
      // The election beats by itself.
      if (wanted) this.#election.beat();
      await this.#pictured.wait(clock, look, signal);
    }
  }

  #identity(): string {
    const { pod } = this.#options.settings;
    return formatLeaseHolder({ namespace: pod.namespace, pod: pod.name, uid: pod.uid });
  }

  #onPicture(): void {
    const { namespace, name } = this.#options.settings.pod;
    this.#stands = isPreferredCandidate({ namespace, pod: name }, this.#discovery.current()?.peers);
    this.#pictured.notify();
    this.#elector.notify();
    this.#publisher.notify();
    this.#applier.notify();
  }
}
