import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { labels, names } from "../../../../lib/contract/names.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../../testkit/api/memory/MemoryApiServer.ts";
import { openNamespace, openPeersObjects } from "../../../../testkit/api/memory/openNamespace.ts";
import { MountedConfigMap } from "../../../../testkit/cluster/MountedConfigMap.ts";
import { MountedLists } from "../../../../testkit/cluster/MountedLists.ts";
import { routerAddress } from "./Host.ts";

/** Both are enabled. */
export const namespaces = { own: "val", neighbors: "neighbors" } as const;

/** Milliseconds until the kubelet updates a mounted list. A real one took 60 to 89 s. */
const syncDelay = 60_000;

export interface NodeName {
  readonly namespace: string;
  readonly name: string;
}

export interface Endpoint {
  readonly ip: string;
  readonly uid: string;
  readonly terminating?: boolean;
}

function call(): { readonly signal: AbortSignal } {
  return { signal: AbortSignal.timeout(10_000) };
}

/** What agents see of Kubernetes: an in-memory API server with StellarNodes and their slices, and the mounted list. */
export class Cluster {
  readonly #api: MemoryApi;
  readonly #server: MemoryApiServer;
  readonly #kubeconfig: string;
  readonly #mount: MountedConfigMap;
  readonly #ending = new AbortController();
  readonly #kubelet: Promise<void>;

  private constructor(api: MemoryApi, server: MemoryApiServer, directory: string) {
    this.#api = api;
    this.#server = server;
    this.#kubeconfig = join(directory, "kubeconfig");
    this.#mount = new MountedConfigMap(join(directory, "peers"));
    const lists = new MountedLists({ api, namespace: names.namespace, syncDelay });
    lists.add(this.#mount);
    this.#kubelet = lists.run(this.#ending.signal).catch(() => undefined);
  }

  static async open(directory: string): Promise<Cluster> {
    const api = new MemoryApi({ clock: systemClock });
    await openPeersObjects(api, namespaces.own);
    await openNamespace(api, namespaces.neighbors, { [labels.injection]: "enabled" });
    const server = await MemoryApiServer.start({ api, host: routerAddress });
    const cluster = new Cluster(api, server, directory);
    await writeFile(cluster.#kubeconfig, server.kubeconfig("admin"), { mode: 0o600 });
    await cluster.#mount.write({ "peers.json": "[]\n", revision: "0.0" });
    return cluster;
  }

  /** The variables that lead an agent to this cluster. */
  get environment(): Readonly<Record<string, string>> {
    return { KUBECONFIG: this.#kubeconfig, PEERS_DIR: this.#mount.directory };
  }

  /** Creates a StellarNode that has no pod yet. */
  async add({ name, namespace }: NodeName, advertise: string | undefined): Promise<void> {
    const node = objects.node(name, { namespace, ...(advertise !== undefined && { advertise }) });
    for (const object of [node, objects.slice(name, [], { namespace })])
      await this.#api.create<KubeObject>(object, call());
  }

  /** Shows a validator's pod in its slice, or none. Pods are never ready, which agents must not wait for. */
  async show({ name, namespace }: NodeName, pod: Endpoint | undefined): Promise<void> {
    const { apiVersion, kind } = objects.slice(name, []);
    const endpoints = (pod ? [pod] : []).map(({ ip, terminating = false, uid }) => ({
      addresses: [ip],
      conditions: { ready: false, serving: false, terminating },
      targetRef: { kind: "Pod", namespace, name: `${name}-0`, uid },
    }));
    const slice = { apiVersion, kind, namespace, name: `${name}-x1` };
    await this.#api.patch(slice, { type: "merge", body: { endpoints } }, call());
  }

  async close(): Promise<void> {
    this.#ending.abort(new Error("the world has ended"));
    await Promise.all([this.#kubelet, this.#server.close()]);
  }
}
