import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { AgentStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { Host } from "../../../testkit/core/real/Host.ts";
import type { RealCore } from "../../../testkit/core/real/RealCore.ts";
import { AgentLog } from "./AgentLog.ts";
import type { MemoryCluster, NodeName } from "./MemoryCluster.ts";

export interface Agents {
  /** The path of the bundled agent. */
  readonly program: string;
  readonly cluster: MemoryCluster;
  /** The settings of all agents. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface ValidatorPodOptions extends NodeName {
  readonly core: RealCore;
  /** Undefined for Core alone. */
  readonly agents: Agents | undefined;
  /** The port of its agent's HTTP server. */
  readonly healthPort: number;
  /** The host of its next pod. */
  readonly newHost: () => Promise<Host>;
  /** Points the addresses that outlast its pods at this IP, or at none. */
  readonly route?: (ip: string | undefined) => Promise<void>;
}

interface Pod {
  readonly host: Host;
  readonly uid: string;
}

/** As in Dockerfile.agent. */
const nodeFlags = ["--max-semi-space-size=1", "--v8-pool-size=1", "--no-turbofan", "--no-sparkplug"];

/** A validator of a StatefulSet: a real Core and the bundled agent. Each of its pods finds the database of the last. */
export class ValidatorPod {
  readonly name: string;
  /** The name of each of its pods. */
  readonly podName: string;
  readonly core: RealCore;
  readonly log: AgentLog;
  readonly #options: ValidatorPodOptions;
  #pod: Pod | undefined;
  /** The processes of its agent. */
  readonly #agents: ChildProcess[] = [];

  constructor(options: ValidatorPodOptions) {
    this.name = options.name;
    this.podName = `${options.name}-0`;
    this.core = options.core;
    this.log = new AgentLog(join(options.core.directory, "agent.log"));
    this.#options = options;
  }

  /** Creates a pod in which nothing runs yet, and points the API and its stable addresses at it. */
  async schedule(): Promise<void> {
    await this.scheduleUnreported();
    await this.report();
  }

  /** The same, but the API does not show the pod until `report` is called. */
  async scheduleUnreported(): Promise<void> {
    const host = await this.#options.newHost();
    this.#pod = { host, uid: randomUUID() };
    await this.#options.route?.(host.ip);
  }

  /** Shows the pod in the API with Core's present port, by default at the pod's own IP. */
  async report(ip = this.host.ip): Promise<void> {
    await this.#options.agents?.cluster.show(this.#options, { ip, peerPort: this.core.peerPort });
  }

  /** Does nothing for Core alone. */
  startAgent(): void {
    const { agents, core, healthPort, namespace } = this.#options;
    if (!agents) return;
    const { host, uid } = this.#current;
    const environment = {
      ...agents.cluster.environment,
      POD_NAME: this.podName,
      POD_NAMESPACE: namespace,
      POD_UID: uid,
      POD_IP: host.ip,
      CORE_URL: `http://127.0.0.1:${core.port}`,
      CORE_PEER_PORT: String(core.peerPort),
      HEALTH_ADDRESS: `${host.ip}:${healthPort}`,
      CANDIDATE: "auto",
      ...agents.environment,
    };
    const command = [process.execPath, ...nodeFlags, agents.program];
    this.#agents.push(host.run({ command, directory: core.directory, log: this.log.file, environment }));
  }

  startCore(): void {
    this.core.launch(this.host);
  }

  /** Starts both containers at once, as the kubelet does. */
  start(): void {
    this.startCore();
    this.startAgent();
  }

  /**
   * Ends the agent and Core gracefully. What starts next is a new pod on the same host, and the API shows no change.
   */
  async stop(): Promise<void> {
    const { host } = this.#current;
    this.#pod = { host, uid: randomUUID() };
    await Promise.all([host.stopPrograms(this.#agents.splice(0)), this.core.stop()]);
  }

  /** The same, but the agent is killed, so it makes no further call. */
  async crash(): Promise<void> {
    await this.host.killPrograms(this.#agents);
    await this.stop();
  }

  /** Deletes the pod gracefully. */
  async delete(): Promise<void> {
    const host = this.abandon();
    const { agents, core, route } = this.#options;
    await agents?.cluster.show(this.#options, { ip: host.ip, peerPort: core.peerPort, terminating: true });
    await Promise.all([route?.(undefined), host.stop()]);
    await agents?.cluster.show(this.#options, undefined);
  }

  /** After `abandon`: removes the pod from the API and from its stable addresses. */
  async reportGone(): Promise<void> {
    await this.#options.route?.(undefined);
    await this.#options.agents?.cluster.show(this.#options, undefined);
  }

  /** Gives up the pod, and returns its host for the caller to end. The API shows it until the next one is scheduled. */
  abandon(): Host {
    const { host } = this.#current;
    this.#pod = undefined;
    return host;
  }

  /** False for Core alone. */
  get hasAgent(): boolean {
    return this.#options.agents !== undefined;
  }

  /** The pod's IP, if there is a pod. */
  get ip(): string | undefined {
    return this.#pod?.host.ip;
  }

  /** Throws if there is no pod. */
  get host(): Host {
    return this.#current.host;
  }

  /** What its agent answers to `/status`. */
  async status(): Promise<AgentStatus> {
    const url = `http://${this.host.ip}:${this.#options.healthPort}/status`;
    return (await (await fetch(url, { signal: AbortSignal.timeout(10_000) })).json()) as AgentStatus;
  }

  get #current(): Pod {
    if (!this.#pod) throw new Error(`${this.name} has no pod`);
    return this.#pod;
  }
}
