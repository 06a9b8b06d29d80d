import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { names } from "../../../lib/contract/names.ts";
import { secretToken } from "../attacks/secretToken.ts";
import { PatientApi } from "../../../testkit/api/PatientApi.ts";
import type { RunningControlPlane } from "../../../testkit/api/control-plane/startControlPlane.ts";
import {
  LinkedLocalCluster,
  type LinkedLocalClusterOptions,
} from "../../../testkit/cluster/LinkedLocalCluster.ts";
import { RealPlane } from "../../../testkit/cluster/planes.ts";
import { TcpProxy } from "../../../testkit/network/TcpProxy.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import type { TcpCores } from "./TcpCores.ts";

interface LinkedRealClusterOptions {
  readonly name: string;
  readonly running: RunningControlPlane;
  readonly directory: string;
  /** The clusters that this one follows. */
  readonly linkedClusters: readonly string[];
  readonly cores: TcpCores;
}

/** A linked cluster with a real API server. */
export class LinkedRealCluster extends LinkedLocalCluster {
  readonly #running: RunningControlPlane;

  private constructor(running: RunningControlPlane, options: LinkedLocalClusterOptions) {
    super(options);
    this.#running = running;
  }

  static async start(options: LinkedRealClusterOptions): Promise<LinkedRealCluster> {
    const { cores, directory, linkedClusters, name, running } = options;
    const cluster = new LinkedRealCluster(running, {
      name,
      way: await TcpProxy.open(running.url),
      plane: new RealPlane(running, {
        intercept: (api) => new PatientApi(api),
        values: [`provisioner.linkedClusters={${linkedClusters.join(",")}}`],
      }),
      cores,
      namespace: "validators",
      dist: fileURLToPath(new URL("../../../dist", import.meta.url)),
      directory: join(directory, name),
    });
    await cluster.start();
    await cluster.labelNamespace();
    return cluster;
  }

  override async link(reader: string): Promise<string> {
    const [printed] = await Promise.all([
      super.link(reader),
      this.#fillToken(`stellar-peers-reader-${reader}`),
    ]);
    return printed;
  }

  /** Fills in the Secret's token, as kube-controller-manager does. */
  async #fillToken(name: string): Promise<void> {
    const { namespace } = names;
    const secret = { apiVersion: "v1", kind: "Secret", namespace, name };
    await eventually("the command makes a Secret", patience, () => this.api.get(secret, this));
    const { metadata } = await this.api.get({ ...secret, kind: "ServiceAccount" }, this);
    const account = { namespace, secret: name, account: name, uid: metadata.uid ?? "" };
    const token = await secretToken(this.#running.directory, account);
    const body = { data: { token: Buffer.from(token).toString("base64") } };
    await this.api.patch(secret, { type: "merge", body }, this);
  }
}
