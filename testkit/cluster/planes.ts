import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseAllDocuments } from "yaml";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { type RunningControlPlane, runTool } from "../api/control-plane/startControlPlane.ts";
import { MemoryApi } from "../api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../api/memory/MemoryApiServer.ts";
import { WebhookAdmission } from "../api/memory/WebhookAdmission.ts";
import { tokenConnection } from "../api/tokenConnection.ts";
import { readRendering } from "../chart/golden.ts";
import { LocalNode } from "./LocalNode.ts";

/** A control plane to run the main job on: the in-memory server or a real kube-apiserver. */
export interface Plane {
  readonly kind: "memory" | "real";
  /** The chart value that selects how agents are added to pods. */
  readonly injection: "webhook" | "policy";
  /** A client with administrator access. */
  readonly api: KubeApi;
  readonly url: string;
  /** PEM. */
  readonly ca: string;
  /** The administrator's kubeconfig file, for manual use. */
  readonly kubeconfig: string;
  /** The folder with kubectl and helm, if any. */
  readonly tools?: string;
  /** Absent if the API server can't reach the processes of this machine as pods. */
  readonly node?: LocalNode;
  /** Creates the chart's objects in this namespace, as `helm install` does. */
  readonly installChart: (namespace: string) => Promise<void>;
  readonly close: () => Promise<void>;
}

interface RealPlaneOptions {
  /** Wraps all calls through `api`. */
  readonly intercept?: (api: KubeApi) => KubeApi;
  readonly injection?: Plane["injection"];
  /** The chart to install instead of this checkout's. */
  readonly chart?: string;
  /** `path=value`, as `--set` takes it. */
  readonly values?: readonly string[];
  /** Stops anything that was started for this plane. */
  readonly close?: () => Promise<void>;
}

const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));

/** A real kube-apiserver with etcd; the chart is installed by helm. */
export class RealPlane implements Plane {
  readonly kind = "real";
  readonly injection: Plane["injection"];
  readonly api: KubeApi;
  readonly #api: HttpKubeApi;
  readonly url: string;
  readonly ca: string;
  readonly kubeconfig: string;
  readonly tools: string;
  readonly #running: RunningControlPlane;
  readonly #options: RealPlaneOptions;

  constructor(running: RunningControlPlane, options: RealPlaneOptions = {}) {
    this.#running = running;
    this.#options = options;
    this.injection = options.injection ?? "webhook";
    this.#api = new HttpKubeApi({ clock: systemClock, connection: tokenConnection(running) });
    this.api = options.intercept?.(this.#api) ?? this.#api;
    this.url = running.url;
    this.ca = running.ca;
    this.kubeconfig = running.kubeconfig;
    this.tools = running.binaries;
  }

  async installChart(namespace: string): Promise<void> {
    const always = [`injection=${this.injection}`, "global.imageRegistry=registry.example"];
    const values = [...always, ...(this.#options.values ?? [])];
    const created = ["--namespace", namespace, "--create-namespace"];
    const set = values.flatMap((value) => ["--set", value]);
    await runTool(this.#running, "helm", [
      "install",
      "stellar-peer-discovery",
      this.#options.chart ?? chart,
      ...created,
      ...set,
    ]);
  }

  async close(): Promise<void> {
    this.#api.close();
    await this.#options.close?.();
  }
}

interface MemoryPlaneOptions {
  /** For the kubeconfig. */
  readonly directory: string;
  /** Of the kubeconfig's cluster and context. */
  readonly name?: string;
  /** Tells several servers apart. */
  readonly server?: number;
  /** Changes the chart's objects before anything runs. */
  readonly prepare?: (api: KubeApi) => Promise<void>;
}

/** The in-memory API server: needs nothing but Node. The chart comes from its golden file, with the default values. */
export class MemoryPlane implements Plane {
  readonly kind = "memory";
  readonly injection = "webhook";
  readonly api: KubeApi;
  readonly url: string;
  readonly ca: string;
  readonly kubeconfig: string;
  readonly node: LocalNode;
  readonly #server: MemoryApiServer;
  readonly #options: MemoryPlaneOptions;

  private constructor(
    api: KubeApi,
    node: LocalNode,
    server: MemoryApiServer,
    kubeconfig: string,
    options: MemoryPlaneOptions,
  ) {
    this.api = api;
    this.url = server.url;
    this.ca = server.ca;
    this.kubeconfig = kubeconfig;
    this.node = node;
    this.#server = server;
    this.#options = options;
  }

  static async open(options: MemoryPlaneOptions): Promise<MemoryPlane> {
    const { server: number = 0 } = options;
    const services = new Map<string, number>();
    const admission = new WebhookAdmission(systemClock, services);
    const api = new MemoryApi({ clock: systemClock, server: number, admission });
    const node = new LocalNode(api, services);
    const server = await MemoryApiServer.start({ api, pods: node });
    const kubeconfig = join(options.directory, "kubeconfig");
    await writeFile(kubeconfig, server.kubeconfig("admin", options.name), { mode: 0o600 });
    return new MemoryPlane(api, node, server, kubeconfig, options);
  }

  async installChart(namespace: string): Promise<void> {
    const signal = AbortSignal.timeout(10_000);
    await this.api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, { signal });
    for (const document of parseAllDocuments(await readRendering())) {
      const object = document.toJS() as KubeObject | null;
      // Helm creates these hooks later, not at installation.
      if (object && !object.metadata.annotations?.["helm.sh/hook"]) await this.api.create(object, { signal });
    }
    await this.#options.prepare?.(this.api);
  }

  async close(): Promise<void> {
    await this.#server.close();
  }
}
