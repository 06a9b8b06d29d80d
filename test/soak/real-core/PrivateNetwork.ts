import { mkdir } from "node:fs/promises";
import type { Host } from "../../../testkit/core/real/Host.ts";
import { MemoryCluster, type MemoryClusterOptions } from "./MemoryCluster.ts";
import { type Agents, ValidatorPod, type ValidatorPodOptions } from "./ValidatorPod.ts";

export interface PrivateNetworkOptions {
  /** The paths of stellar-core and of the bundled agent. */
  readonly binary: string;
  readonly agent: string;
  readonly directory: string;
  readonly signal: AbortSignal;
}

/**
 * One Stellar network of real Cores: its validators, their hosts, and the cluster that their agents see. A subclass
 * decides where the hosts are: on the loopback interface, or in network namespaces behind a router.
 */
export abstract class PrivateNetwork {
  readonly validators: ValidatorPod[] = [];
  /** Aborts when the run is interrupted or the network closes. */
  protected readonly signal: AbortSignal;
  readonly #options: PrivateNetworkOptions;
  readonly #hosts = new Set<Host>();
  readonly #ending = new AbortController();
  #agents: Agents | undefined;

  protected constructor(options: PrivateNetworkOptions) {
    this.#options = options;
    this.signal = AbortSignal.any([options.signal, this.#ending.signal]);
  }

  /** Programs that exited unexpectedly. */
  get crashes(): readonly string[] {
    return [...this.#hosts].flatMap(({ crashes }) => crashes);
  }

  async close(): Promise<void> {
    this.#ending.abort(new Error("the network has closed"));
    await Promise.all([...this.#hosts].map((host) => host.kill()));
    await this.#agents?.cluster.close();
  }

  /** Undefined for Core alone. */
  protected get cluster(): MemoryCluster | undefined {
    return this.#agents?.cluster;
  }

  /** Opens a cluster. Validators that are made from now on have agents with these settings. */
  protected async enableAgents(
    cluster: Omit<MemoryClusterOptions, "directory">,
    environment: Agents["environment"],
  ): Promise<void> {
    const { agent: program, directory } = this.#options;
    await mkdir(directory, { recursive: true });
    this.#agents = { program, environment, cluster: await MemoryCluster.open({ ...cluster, directory }) };
  }

  /** The validator has no pod yet. */
  protected makeValidator(options: Omit<ValidatorPodOptions, "agents">): ValidatorPod {
    return new ValidatorPod({ ...options, agents: this.#agents });
  }

  /** The host ends with the network, and its crashes count. */
  protected own<Owned extends Host>(host: Owned): Owned {
    this.#hosts.add(host);
    return host;
  }
}
