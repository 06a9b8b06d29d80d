import type { Agent } from "../../agent/Agent.ts";
import { parseAgentSettings } from "../../agent/agentSettings.ts";
import { HttpCoreApi } from "../../agent/core/HttpCoreApi.ts";
import type { PeerProbe } from "../../agent/core/PeerProbe.ts";
import { fileSystemAccess } from "../../agent/files/DirectoryAccess.ts";
import type { AgentStatus } from "../../lib/contract/status/AgentStatus.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";
import { RecordedLog } from "./RecordedLog.ts";
import { createAgent } from "./createAgent.ts";

export interface RunningAgentOptions {
  /** The agent owns this client and closes it. */
  readonly api: KubeApi & { readonly close: () => void };
  /** NAMESPACE/POD/UID */
  readonly identity: string;
  /** The namespace of the list and the Lease. */
  readonly peers: string;
  /** Additional settings. */
  readonly environment?: Readonly<Record<string, string>>;
  /** By default, no name resolves and no peer responds. */
  readonly probe?: PeerProbe;
  /** A log that the caller owns. */
  readonly log?: RecordedLog;
}

/** A complete agent with its own API connection. By default, its Core does not respond. */
export class RunningAgent {
  readonly log: RecordedLog;
  readonly identity: string;
  readonly #agent: Agent;
  readonly #api: RunningAgentOptions["api"];
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;

  constructor(options: RunningAgentOptions) {
    const { api, identity, peers, environment, log = new RecordedLog(), probe } = options;
    this.identity = identity;
    this.log = log;
    const [namespace, name, uid] = identity.split("/");
    const settings = parseAgentSettings({
      POD_NAMESPACE: namespace,
      POD_NAME: name,
      POD_UID: uid,
      POD_IP: "127.0.0.1",
      CORE_URL: "http://127.0.0.1:1",
      PEERS_NAMESPACE: peers,
      PEERS_DIR: "/nonexistent/stellar-peers",
      DISCOVERY_SOURCE: "stellarnodes",
      ...environment,
    });
    const clock = systemClock;
    this.#api = api;
    const core = new HttpCoreApi({ url: settings.coreUrl, reloadPath: settings.reloadPath, clock });
    this.#agent = createAgent({
      directoryAccess: fileSystemAccess,
      settings,
      api: this.#api,
      core,
      probe,
      clock,
      random: systemRandom,
      log: this.log,
    });
    this.#ended = this.#agent.run(this.#stop.signal).catch((error: unknown) => error);
  }

  status(): AgentStatus {
    return this.#agent.status();
  }

  synced(): boolean {
    return this.log.about("discovery.synced").length > 0;
  }

  /** Milliseconds since its view was last confirmed. */
  viewAge(): number {
    return (this.status().discovery.ageSeconds ?? Infinity) * 1_000;
  }

  /** The hash of the peers that its Core is connected with. */
  confirmed(): string | undefined {
    return this.status().apply.confirmed;
  }

  /** The hash of the peers that it sees. */
  seen(): string | null {
    return this.status().discovery.hash;
  }

  /** The verdict on its Core. */
  verdict(): string {
    return this.status().apply.core.verdict;
  }

  leads(): boolean {
    return this.log.about("leader.acquired").length > this.log.about("leader.lost").length;
  }

  /** Stops the agent gracefully. It releases the Lease if it holds it. */
  async stop(): Promise<void> {
    this.#stop.abort(new Error("stopped by the test"));
    await this.#ended;
    this.#api.close();
  }

  /** Closes the connection first, so the agent stops without notifying the server. */
  async crash(): Promise<void> {
    this.#api.close();
    this.#stop.abort(new Error("crashed by the test"));
    await this.#ended;
  }
}
