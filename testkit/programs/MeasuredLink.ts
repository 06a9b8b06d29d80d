import assert from "node:assert/strict";
import { runCommandLine } from "../../cli/runCommandLine.ts";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeConnection } from "../../lib/kube/KubeConnection.ts";
import { systemClock as clock } from "../../lib/runtime/Clock.ts";
import { systemRandom as random } from "../../lib/runtime/Random.ts";
import { LinkedCluster } from "../../webhook/provision/links/LinkedCluster.ts";
import { RecordedTerminal } from "./RecordedTerminal.ts";
import type { ControlPlane } from "../api/control-plane/useControlPlane.ts";
import { applyLink } from "../cluster/applyLink.ts";
import { MemoryApi } from "../api/memory/MemoryApi.ts";
import { TcpProxy } from "../network/TcpProxy.ts";
import { eventually, patience } from "../time/eventually.ts";
import { neverAborted } from "../api/neverAborted.ts";

/** Follows the list on a real API server as another cluster's provisioner would, and counts the bytes received. */
export class MeasuredLink {
  /** The link's username on the server. */
  readonly user: string;
  readonly #way: TcpProxy;
  readonly #ending = new AbortController();
  readonly #running: Promise<unknown>;

  private constructor(cluster: LinkedCluster, way: TcpProxy, user: string) {
    this.user = user;
    this.#way = way;
    this.#running = cluster.run(this.#ending.signal).catch(() => undefined);
  }

  /** Resolves once it has the list in the namespace `peers`. */
  static async follow({ kubeconfig, url }: ControlPlane, peers: string): Promise<MeasuredLink> {
    const way = await TcpProxy.open(url);
    const terminal = new RecordedTerminal();
    const options = ["--kubeconfig", kubeconfig, "--name", "here", "-n", peers, "--server", way.url];
    assert.equal(
      await runCommandLine(["link", ...options, "--expires", "1h"], terminal),
      0,
      terminal.remarks,
    );
    const own = new MemoryApi({ clock });
    const metadata = { name: peers };
    await own.create({ apiVersion: "v1", kind: "Namespace", metadata }, { signal: neverAborted });
    await applyLink(own, terminal.output);
    const connect = (connection: KubeConnection): HttpKubeApi => new HttpKubeApi({ connection, clock });
    const onChange = (): void => undefined;
    const place = { name: "here", peersNamespace: peers };
    const cluster = new LinkedCluster({ ...place, api: own, connect, clock, random, onChange });
    const link = new MeasuredLink(cluster, way, `system:serviceaccount:${peers}:stellar-peers-reader`);
    await eventually("it has the list", patience, () => cluster.list !== undefined);
    return link;
  }

  get received(): number {
    return this.#way.answered;
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#running;
    await this.#way.close();
  }
}
