import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { labels, names } from "../../../lib/contract/names.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { objects } from "../../../testkit/fixtures/objects.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../testkit/api/memory/MemoryApiServer.ts";
import { openNamespace, openPeersObjects } from "../../../testkit/api/memory/openNamespace.ts";
import { MountedConfigMap } from "../../../testkit/cluster/MountedConfigMap.ts";
import { MountedLists } from "../../../testkit/cluster/MountedLists.ts";
import { SliceController } from "../../../testkit/cluster/SliceController.ts";
import { podOf, runningPod, serviceOf } from "../../../testkit/cluster/workloads.ts";
import { neverAborted } from "../../../testkit/api/neverAborted.ts";

/** Both are enabled. */
export const namespaces = { own: "val", neighbors: "neighbors" } as const;

export interface MemoryClusterOptions {
  readonly directory: string;
  /** The address at which agents reach this process. */
  readonly ip: string;
  /** Until the kubelet updates the mounted list. */
  readonly syncDelayMs: number;
}

export interface NodeName {
  readonly namespace: string;
  readonly name: string;
  /** The `ip:port` that its StellarNode advertises. */
  readonly advertise?: string;
}

export interface Endpoint {
  readonly ip: string;
  readonly peerPort: number;
  readonly terminating?: boolean;
}

/** What agents see of Kubernetes: an in-memory API server with StellarNodes and their slices, and the mounted list. */
export class MemoryCluster {
  readonly #api: MemoryApi;
  readonly #server: MemoryApiServer;
  readonly #slices: SliceController;
  readonly #kubeconfig: string;
  readonly #mount: MountedConfigMap;
  readonly #ending = new AbortController();
  readonly #kubelet: Promise<void>;

  private constructor(api: MemoryApi, server: MemoryApiServer, options: MemoryClusterOptions) {
    this.#api = api;
    this.#server = server;
    this.#slices = new SliceController(api);
    this.#kubeconfig = join(options.directory, "kubeconfig");
    this.#mount = new MountedConfigMap(join(options.directory, "peers"));
    const lists = new MountedLists({ api, namespace: names.namespace, syncDelay: options.syncDelayMs });
    lists.add(this.#mount);
    this.#kubelet = lists.run(this.#ending.signal).catch(() => undefined);
  }

  static async open(options: MemoryClusterOptions): Promise<MemoryCluster> {
    const api = new MemoryApi({ clock: systemClock });
    await openPeersObjects(api, namespaces.own);
    await openNamespace(api, namespaces.neighbors, { [labels.injection]: "enabled" });
    const server = await MemoryApiServer.start({ api, host: options.ip });
    const cluster = new MemoryCluster(api, server, options);
    await writeFile(cluster.#kubeconfig, server.kubeconfig("admin"), { mode: 0o600 });
    await cluster.#mount.write({ "peers.json": "[]\n", revision: "0.0" });
    return cluster;
  }

  /** The variables that lead an agent to this cluster. */
  get environment(): Readonly<Record<string, string>> {
    return { KUBECONFIG: this.#kubeconfig, PEERS_DIR: this.#mount.directory };
  }

  /**
   * Shows a validator's pod in its slice, or none, and creates its StellarNode the first time. Pods are never ready,
   * which agents must not wait for.
   */
  async show({ advertise, name, namespace }: NodeName, endpoint: Endpoint | undefined): Promise<void> {
    const node = objects.node(name, { namespace, ...(advertise !== undefined && { advertise }) });
    if (!this.#api.find({ apiVersion: node.apiVersion, kind: node.kind, namespace, name }))
      await this.#api.create(node, { signal: neverAborted });
    const pods = endpoint ? [runningPod(podOf(node), { ...endpoint, ready: false })] : [];
    await this.#slices.sync(serviceOf(node, endpoint), pods);
  }

  /** Creates a suspended StellarNode, which has no pod. */
  async addSuspended({ name, namespace }: NodeName): Promise<void> {
    await this.#api.create(objects.node(name, { namespace, suspended: true }), { signal: neverAborted });
  }

  async close(): Promise<void> {
    this.#ending.abort(new Error("the cluster has closed"));
    await Promise.all([this.#kubelet, this.#server.close()]);
  }
}
