import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeConnection } from "../../lib/kube/KubeConnection.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { InstalledChart } from "../cluster/InstalledChart.ts";
import type { ControlPlane } from "../api/control-plane/useControlPlane.ts";
import { eventually } from "../time/eventually.ts";
import { RunningAgent } from "./RunningAgent.ts";
import { NumberedValidators } from "../cluster/NumberedValidators.ts";

/** The chart, validators, and whole agents with the rights and tokens of pods, on a real API server. */
export class AgentsOnServer {
  readonly admin: HttpKubeApi;
  readonly chart: InstalledChart;
  readonly fleet: NumberedValidators;
  readonly agents: RunningAgent[] = [];
  readonly #control: ControlPlane;
  #made = 0;

  private constructor(control: ControlPlane, admin: HttpKubeApi, chart: InstalledChart) {
    this.#control = control;
    this.admin = admin;
    this.chart = chart;
    this.fleet = new NumberedValidators(admin, chart.validators);
  }

  /** Installs the chart, and creates an empty list and a free Lease as the provisioner does. */
  static async install(control: ControlPlane, fenced = true): Promise<AgentsOnServer> {
    const admin = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    const chart = await InstalledChart.install(control, admin, [`fencing.enabled=${fenced}`]);
    const metadata = { namespace: chart.peers, name: "stellar-peers" };
    const list = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: { "peers.json": "[]\n", revision: "0.0" },
    };
    const lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata,
      spec: { leaseTransitions: 0 },
    };
    for (const object of [list, lease])
      await admin.create<KubeObject>(object, { signal: AbortSignal.timeout(10_000) });
    return new AgentsOnServer(control, admin, chart);
  }

  /** Starts another agent in its own pod. `reach` replaces the direct connection to the server. */
  async start(
    reach = (token: string): KubeConnection => this.#control.connection(token),
    environment: Readonly<Record<string, string>> = {},
  ): Promise<RunningAgent> {
    const { identity, token } = await this.chart.agent(`agent-${(this.#made += 1)}`);
    const { peers } = this.chart;
    const api = new HttpKubeApi({ connection: reach(token), clock: systemClock });
    const agent = new RunningAgent({ api, identity, peers, environment });
    this.agents.push(agent);
    return agent;
  }

  /** Resolves with the leader. */
  async leader(within: number): Promise<RunningAgent> {
    return eventually("an agent leads", within, () => this.agents.find((agent) => agent.leads()));
  }

  /** Removes a stopped or crashed agent from `agents`. */
  forget(agent: RunningAgent): void {
    this.agents.splice(this.agents.indexOf(agent), 1);
  }

  async close(): Promise<void> {
    await Promise.all(this.agents.map((agent) => agent.stop()));
    await this.chart.uninstall();
    this.admin.close();
  }
}
