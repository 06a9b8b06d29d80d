import { annotations } from "../../lib/contract/names.ts";
import type { LinkStatus } from "../../lib/contract/status/LinkStatus.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { runCommandLine } from "../../cli/runCommandLine.ts";
import { RecordedTerminal } from "../programs/RecordedTerminal.ts";
import { applyLink } from "./applyLink.ts";
import { LocalCluster, type LocalClusterOptions } from "./LocalCluster.ts";
import type { LocalCore } from "../core/LocalCore.ts";
import { TcpProxy } from "../network/TcpProxy.ts";

export interface LinkedLocalClusterOptions extends LocalClusterOptions<LocalCore> {
  /** The cluster's name. */
  readonly name: string;
  /** Other clusters reach its API server through this proxy. */
  readonly way: TcpProxy;
}

/** One of several clusters that follow each other's lists. */
export class LinkedLocalCluster extends LocalCluster {
  readonly name: string;
  readonly way: TcpProxy;

  protected constructor(options: LinkedLocalClusterOptions) {
    super(options);
    this.name = options.name;
    this.way = options.way;
  }

  /** Starts it with an enabled namespace. */
  static async begin(options: Omit<LinkedLocalClusterOptions, "way">): Promise<LinkedLocalCluster> {
    const cluster = new LinkedLocalCluster({ ...options, way: await TcpProxy.open(options.plane.url) });
    await cluster.start();
    await cluster.labelNamespace();
    return cluster;
  }

  /** `address` must be reachable from outside the cluster. */
  async addValidator(name: string, address?: string): Promise<void> {
    const own = address === undefined ? {} : { [annotations.advertiseAddress]: address };
    await this.#addNode("Validator", name, own);
  }

  /** Adds a server whose Core is not a validator. */
  async addHorizon(name: string): Promise<void> {
    await this.#addNode("Horizon", name, {});
  }

  async #addNode(nodeType: string, name: string, own: Readonly<Record<string, string>>): Promise<void> {
    const metadata = { namespace: this.namespace, name, annotations: own };
    const validatorConfig = { seedSecretRef: "seed" };
    const spec = { nodeType, network: "Testnet", version: "v27.1.0", validatorConfig };
    const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata, spec };
    await this.api.create<KubeObject>(node, this);
  }

  /** The output of `kubectl stellar-peers link` for the cluster `reader`. */
  async link(reader: string, options: readonly string[] = []): Promise<string> {
    const terminal = new RecordedTerminal();
    const cluster = ["--kubeconfig", this.plane.kubeconfig, "--name", this.name, "--server", this.way.url];
    const code = await runCommandLine(["link", ...cluster, "--for", reader, ...options], terminal);
    if (code !== 0) throw new Error(terminal.remarks);
    return terminal.output;
  }

  async follow(other: LinkedLocalCluster, options: readonly string[] = []): Promise<void> {
    await applyLink(this.api, await other.link(this.name, options));
  }

  /** The names in the list. Peers from other clusters have their cluster as a prefix. */
  async listed(): Promise<readonly string[]> {
    const { data = {} } = await this.configMap();
    const peers = JSON.parse(data["peers.json"] ?? "[]") as readonly Peer[];
    return peers.map(({ cluster, name }) => (cluster === undefined ? name : `${cluster}/${name}`)).sort();
  }

  /** The status that the webhook reports for its link to `cluster`. */
  async linkTo(cluster: string): Promise<LinkStatus | undefined> {
    const [webhook] = this.webhooks.values();
    const response = await fetch(`${webhook?.probeUrl}/links`);
    return ((await response.json()) as readonly LinkStatus[]).find((link) => link.cluster === cluster);
  }

  override async close(): Promise<void> {
    await super.close();
    await this.way.close();
    await this.plane.close();
  }
}

/** True when each of these Cores, which are in different clusters, is connected with all others. */
export async function areConnected(cores: readonly LocalCore[]): Promise<boolean> {
  const connected = await Promise.all(cores.map((core) => core.connected()));
  return cores.every((core, index) =>
    cores.every((other) => other === core || connected[index]?.includes(other.address)),
  );
}
