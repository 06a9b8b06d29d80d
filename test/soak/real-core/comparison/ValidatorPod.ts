import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { AgentStatus } from "../../../../lib/contract/status/AgentStatus.ts";
import type { Cluster, NodeName } from "./Cluster.ts";
import type { Host } from "./Host.ts";
import type { HostedCore } from "./HostedCore.ts";
import type { Router } from "./Router.ts";

/** The two addresses of a validator that outlast its pods. */
export interface StableAddresses {
  readonly clusterIp: string;
  /** The pod's name under a headless Service that publishes addresses that are not ready. */
  readonly dnsName: string;
}

export interface Agents {
  /** The path of the bundled agent. */
  readonly program: string;
  readonly cluster: Cluster;
  readonly dropPeers: "auto" | "dead" | "never";
}

interface ValidatorPodOptions extends NodeName, StableAddresses {
  readonly core: HostedCore;
  readonly directory: string;
  readonly router: Router;
  /** Undefined for Core alone. */
  readonly agents: Agents | undefined;
  /** Makes a host with an address that no pod has had. */
  readonly newHost: () => Promise<Host>;
}

/** As in Dockerfile.agent. */
const nodeFlags = ["--max-semi-space-size=1", "--v8-pool-size=1", "--no-turbofan", "--no-sparkplug"];

/** A validator of a StatefulSet: each of its pods has a new IP, and finds the database of the one before. */
export class ValidatorPod {
  readonly name: string;
  readonly core: HostedCore;
  readonly #options: ValidatorPodOptions;
  #pod: { readonly host: Host; readonly uid: string } | undefined;

  constructor(options: ValidatorPodOptions) {
    this.name = options.name;
    this.core = options.core;
    this.#options = options;
  }

  /** Creates a pod in which nothing runs yet, and points the API, the ClusterIP and the DNS name at it. */
  async schedule(): Promise<void> {
    await this.scheduleUnreported();
    await this.report();
  }

  /** The same, but the API does not show the pod until `report` is called. */
  async scheduleUnreported(): Promise<void> {
    const host = await this.#options.newHost();
    this.#pod = { host, uid: randomUUID() };
    await this.#route(host.ip);
  }

  async report(): Promise<void> {
    const { host, uid } = this.#current;
    await this.#options.agents?.cluster.show(this.#options, { ip: host.ip, uid });
  }

  /** The current pod can no longer call other pods. */
  async forbidCalls(): Promise<void> {
    await this.#options.router.forbidCalls(this.#current.host.ip);
  }

  /** Does nothing for Core alone. */
  startAgent(): void {
    const { agents, directory, namespace } = this.#options;
    if (!agents) return;
    const { host, uid } = this.#current;
    const pod = { POD_NAME: `${this.name}-0`, POD_NAMESPACE: namespace, POD_UID: uid, POD_IP: host.ip };
    host.run({
      command: [process.execPath, ...nodeFlags, agents.program],
      directory,
      log: join(directory, "agent.log"),
      environment: { ...agents.cluster.environment, ...pod, CANDIDATE: "auto", DROP_PEERS: agents.dropPeers },
    });
  }

  startCore(): void {
    this.core.start(this.#current.host);
  }

  /** Starts both containers at once, as the kubelet does. */
  start(): void {
    this.startCore();
    this.startAgent();
  }

  /** Deletes the pod gracefully. */
  async delete(): Promise<void> {
    const { host, uid } = this.#current;
    const cluster = this.#options.agents?.cluster;
    this.#pod = undefined;
    await cluster?.show(this.#options, { ip: host.ip, uid, terminating: true });
    await Promise.all([this.#route(undefined), host.stop()]);
    await cluster?.show(this.#options, undefined);
  }

  /** Its node is lost: the pod's sockets never close, and the API shows it until the next one is scheduled. */
  async vanish(): Promise<void> {
    const { host } = this.#current;
    this.#pod = undefined;
    await host.vanish();
  }

  /** The pod's IP, if there is a pod. */
  get ip(): string | undefined {
    return this.#pod?.host.ip;
  }

  /** What its agent answers to `/status`. */
  async status(): Promise<AgentStatus> {
    const url = `http://${this.#current.host.ip}:11627/status`;
    return (await (await fetch(url, { signal: AbortSignal.timeout(10_000) })).json()) as AgentStatus;
  }

  get #current(): { readonly host: Host; readonly uid: string } {
    if (!this.#pod) throw new Error(`${this.name} has no pod`);
    return this.#pod;
  }

  async #route(ip: string | undefined): Promise<void> {
    const { clusterIp, dnsName, router } = this.#options;
    await Promise.all([router.forward(clusterIp, ip), router.name(dnsName, ip)]);
  }
}
