import { Discovery } from "../../../agent/discover/Discovery.ts";
import type { SourceSettings } from "../../../agent/discover/ClusterObserver.ts";
import type { Log, LogFields } from "../../../lib/runtime/Log.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { Heartbeat } from "../../../lib/runtime/Heartbeat.ts";

/** Runs a Discovery and records everything that it logs and does. */
export class RunningDiscovery {
  readonly discovery: Discovery;
  readonly heartbeat: Heartbeat;
  readonly lines: (LogFields & { readonly level: string })[] = [];
  readonly failing = new Map<string, boolean>();
  changes = 0;
  /** The number of views built. */
  views = 0;
  readonly #stop = new AbortController();
  readonly #done: Promise<unknown>;

  constructor(api: KubeApi, clock: Clock, settings: Partial<SourceSettings> = {}) {
    const note =
      (level: string) =>
      (fields: LogFields): void => {
        this.lines.push({ level, ...fields });
      };
    const log: Log = { debug: note("debug"), info: note("info"), warn: note("warn"), error: note("error") };
    this.heartbeat = new Heartbeat("discovery", clock, 15_000);
    this.discovery = new Discovery({
      api,
      clock,
      random: { next: () => 0.5 },
      log,
      settings: {
        pod: { namespace: "val", name: "a-0", uid: "uid-a-0", ip: "10.0.0.1" },
        discoverySource: "auto",
        discoverySelector: "stellar.org/node-type=Validator",
        discoveryNamespaces: "enabled",
        pollInterval: 30_000,
        staticPeers: [],
        staticPeersFromChart: true,
        peersConfigMap: "stellar-peers",
        peersNamespace: "stellar-system",
        loopbackPeers: false,
        ...settings,
      },
      onChange: () => {
        this.changes += 1;
      },
      metrics: {
        viewUpdated: () => {
          this.views += 1;
        },
        aged: () => undefined,
        changed: () => undefined,
        failing: (kind, failing) => this.failing.set(kind, failing),
        sourceChanged: () => undefined,
      },
      heartbeat: this.heartbeat,
    });
    const { signal } = this.#stop;
    this.#done = this.discovery.run(signal).catch((error: unknown) => {
      if (error !== signal.reason) throw error;
    });
  }

  /** `name@ip:port` of each peer; undefined without a view. */
  peers(): readonly string[] | undefined {
    return this.discovery.current()?.peers.map((peer) => `${peer.name}@${peer.peerString}`);
  }

  events(level?: string): readonly string[] {
    return this.lines.filter((line) => level === undefined || line.level === level).map((line) => line.event);
  }

  /** The levels of the log lines for one event. */
  levels(event: string): readonly string[] {
    return this.lines.filter((line) => line.event === event).map(({ level }) => level);
  }

  /** Stops the Discovery. Rejects with its error if it failed. */
  async stop(): Promise<void> {
    this.#stop.abort(new Error("the test is over"));
    await this.#done;
  }
}
