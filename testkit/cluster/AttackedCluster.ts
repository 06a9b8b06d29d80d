import assert from "node:assert/strict";
import { labels } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { Lease } from "../../lib/kube/election/Lease.ts";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeConnection } from "../../lib/kube/KubeConnection.ts";
import type { ConfigMap, KubeObject } from "../../lib/kube/KubeObject.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { InstalledChart } from "./InstalledChart.ts";
import type { ControlPlane } from "../api/control-plane/useControlPlane.ts";
import { RunningProvisioner } from "../programs/RunningProvisioner.ts";
import { eventuallySays, outcome } from "../api/outcome.ts";
import { patientCall } from "../api/neverAborted.ts";

/** An API client, and the Lease holder identity that the fence knows it by. */
export interface Caller {
  readonly identity: string;
  readonly api: HttpKubeApi;
}

/**
 * A real API server with the chart installed, and its attackers: a tenant with the built-in role `edit` in one enabled
 * namespace, a validator's pod, and the webhook. Each call uses the caller's permissions.
 */
export class AttackedCluster {
  readonly admin: HttpKubeApi;
  readonly chart: InstalledChart;
  readonly #control: ControlPlane;
  readonly #opened: HttpKubeApi[] = [];
  #provisioner: RunningProvisioner | undefined;

  private constructor(control: ControlPlane, admin: HttpKubeApi, chart: InstalledChart) {
    this.#control = control;
    this.admin = admin;
    this.chart = chart;
  }

  /** `values`: additional chart values, for `--set`. */
  static async install(control: ControlPlane, values: readonly string[] = []): Promise<AttackedCluster> {
    const admin = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    return new AttackedCluster(control, admin, await InstalledChart.install(control, admin, values));
  }

  async close(): Promise<void> {
    await this.stopProvisioner();
    for (const api of this.#opened) api.close();
    await this.chart.uninstall();
    this.admin.close();
  }

  /** A client that authenticates with this token. */
  bearer(token: string): HttpKubeApi {
    return this.#open(this.#control.connection(token));
  }

  /** A client that impersonates this user. */
  impersonator(user: string): HttpKubeApi {
    const { adminConnection } = this.#control;
    return this.#open({
      ...adminConnection,
      credentials: async () => {
        const { tls, headers } = await adminConnection.credentials();
        return { tls, headers: { ...headers, "impersonate-user": user } };
      },
    });
  }

  /** A user with only the built-in role `edit` in this namespace. */
  async tenant(name: string, namespace = this.chart.validators): Promise<HttpKubeApi> {
    // Without a controller manager nothing fills the aggregated role.
    for (const part of ["edit", "view"]) {
      const args = [`--clusterrole=system:aggregate-to-${part}`, `--user=${name}`, "-n", namespace];
      await this.#control.kubectl(["create", "rolebinding", `${name}-${part}`, ...args]);
    }
    return this.impersonator(name);
  }

  /** A pod with an injected agent. */
  async pod(name: string, namespace?: string): Promise<Caller> {
    const { identity, token } = await this.chart.agent(name, namespace, { [labels.injected]: "true" });
    return { identity, api: this.bearer(token) };
  }

  /** The compromised webhook. */
  async webhook(): Promise<HttpKubeApi> {
    return this.bearer(await this.chart.webhook());
  }

  /** Runs a provisioner as the leader, with the webhook's permissions, until it is stopped. */
  async startProvisioner(): Promise<RunningProvisioner> {
    const { fullname, peers } = this.chart;
    this.#provisioner = new RunningProvisioner({
      api: await this.webhook(),
      peersNamespace: peers,
      clusterRole: `${fullname}-agent`,
      peersRole: `${fullname}-agent`,
      namespaceLabels: { "test-run": fullname },
      apiPorts: [],
    });
    return this.#provisioner;
  }

  async stopProvisioner(): Promise<void> {
    await this.#provisioner?.stop();
    this.#provisioner = undefined;
  }

  /** Options for one call or a short series of calls. */
  get call() {
    return patientCall;
  }

  get lists() {
    return { apiVersion: "v1", kind: "ConfigMap", namespace: this.chart.peers, name: "stellar-peers" };
  }

  get leases() {
    const { peers: namespace } = this.chart;
    return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", namespace, name: "stellar-peers" };
  }

  /** The list, or its copy in this namespace. */
  async list(namespace = this.chart.peers): Promise<ConfigMap | undefined> {
    return this.read<ConfigMap>({ ...this.lists, namespace });
  }

  async lease(): Promise<Lease | undefined> {
    return this.read<Lease>(this.leases);
  }

  async read<T extends KubeObject>(reference: AttackedCluster["lists"]): Promise<T | undefined> {
    try {
      return await this.admin.get<T>(reference, this.call);
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined;
      throw error;
    }
  }

  /** Updates the Lease's spec as the given caller. */
  async claim(api: KubeApi, spec: Lease["spec"]): Promise<string> {
    const stored = await this.admin.get<Lease>(this.leases, this.call);
    return outcome(api.update<Lease>({ ...stored, spec: { ...stored.spec, ...spec } }, this.call));
  }

  /** Acquires the Lease for the caller, as a legitimate leader would. Resolves with the epoch. */
  async lead({ api, identity }: Caller): Promise<number> {
    const stored = (await this.lease())?.spec;
    const leaseTransitions = (stored?.leaseTransitions ?? 0) + (stored?.holderIdentity === identity ? 0 : 1);
    const spec = { holderIdentity: identity, leaseTransitions, leaseDurationSeconds: 15 };
    assert.equal(await this.claim(api, spec), "accepted");
    return leaseTransitions;
  }

  /** Creates the list and the Lease, and waits for the policies, which take effect after a delay. */
  async openFence({ api, identity }: Caller): Promise<void> {
    for (const { apiVersion, kind, namespace, name } of [this.lists, this.leases])
      await this.admin.create({ apiVersion, kind, metadata: { namespace, name } }, this.call);
    let leaseTransitions = 0;
    const jump = async (): Promise<string> => {
      leaseTransitions += 5;
      return this.claim(api, { holderIdentity: identity, leaseTransitions, leaseDurationSeconds: 15 });
    };
    await eventuallySays(/must become/, jump);
    await this.claim(this.admin, { holderIdentity: "", leaseTransitions: 0 });
    await eventuallySays(/the lease is held by nobody/, () => this.patch(api, { data: { revision: "0.0" } }));
    await this.admin.update({ ...((await this.list()) as ConfigMap), data: {} }, this.call);
  }

  /** Sends a merge patch for the list as the given caller. */
  async patch(api: KubeApi, body: object): Promise<string> {
    return outcome(api.patch(this.lists, { type: "merge", body }, this.call));
  }

  async enable(namespace: string, value: "enabled" | null = "enabled"): Promise<void> {
    const body = { metadata: { labels: { [labels.injection]: value } } };
    const reference = { apiVersion: "v1", kind: "Namespace", name: namespace };
    await this.admin.patch(reference, { type: "merge", body }, this.call);
  }

  #open(connection: KubeConnection): HttpKubeApi {
    const api = new HttpKubeApi({ connection, clock: systemClock });
    this.#opened.push(api);
    return api;
  }
}
