import { fileURLToPath } from "node:url";
import type { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import type { ControlPlane } from "../api/control-plane/useControlPlane.ts";

const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));
const rbac = "rbac.authorization.k8s.io";

/**
 * The chart, installed on a real API server under names unique to this test file. Binds the agents' roles to service
 * accounts as the provisioner does.
 */
export class InstalledChart {
  readonly fullname: string;
  /** The release's namespace, which holds the list. */
  readonly peers: string;
  /** The agents' namespace. */
  readonly validators: string;
  readonly #control: ControlPlane;
  readonly #api: HttpKubeApi;
  readonly #values: readonly string[];
  /** Namespaces whose agents have their rights. */
  readonly #bound: string[] = [];

  private constructor(
    control: ControlPlane,
    api: HttpKubeApi,
    [peers, validators]: readonly [string, string],
    values: readonly string[],
  ) {
    this.#values = values;
    this.fullname = control.prefix;
    this.peers = peers;
    this.validators = validators;
    this.#control = control;
    this.#api = api;
  }

  /** `values`: extra arguments for `--set`. */
  static async install(
    control: ControlPlane,
    api: HttpKubeApi,
    values: readonly string[] = [],
  ): Promise<InstalledChart> {
    const own = { "test-run": control.prefix };
    const enabled = { ...own, "peer-discovery.stellar.org/injection": "enabled" };
    const names = [control.namespace("peers", own), control.namespace("validators", enabled)];
    const [peers = "", validators = ""] = await Promise.all(names);
    const installed = new InstalledChart(control, api, [peers, validators], values);
    await installed.#install();
    await installed.#bind(validators);
    return installed;
  }

  /** Uninstalls and installs again; `meanwhile` runs in between. */
  async reinstall(meanwhile: () => Promise<void>): Promise<void> {
    await this.#control.helm(["uninstall", this.fullname, "-n", this.peers, "--wait"]);
    await meanwhile();
    await this.#install();
  }

  async uninstall(): Promise<void> {
    await this.#control.helm(["uninstall", this.fullname, "-n", this.peers]);
    const names = this.#bound.map((namespace) => this.#bindingOf(namespace));
    await this.#control.kubectl(["delete", "clusterrolebinding", "--ignore-not-found", ...names]);
  }

  /** Creates another namespace for agents and returns its name. */
  async enableNamespace(name: string): Promise<string> {
    const labels = { "test-run": this.fullname, "peer-discovery.stellar.org/injection": "enabled" };
    const namespace = await this.#control.namespace(name, labels);
    await this.#bind(namespace);
    return namespace;
  }

  async #install(): Promise<void> {
    const values = [
      "fencing.enabled=true",
      `fullnameOverride=${this.fullname}`,
      `namespaceSelector.test-run=${this.fullname}`,
      "global.imageRegistry=registry.example",
      ...this.#values,
    ];
    const set = values.flatMap((value) => ["--set", value]);
    await this.#control.helm(["install", this.fullname, chart, "-n", this.peers, ...set]);
  }

  /** A token of the service account `default` of a namespace with agents, bound to a new pod of this name. */
  async agent(
    name: string,
    namespace = this.validators,
    labels: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly identity: string; readonly token: string }> {
    const signal = AbortSignal.timeout(10_000);
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name, labels },
      spec: { nodeName: "node", containers: [{ name: "core", image: "core" }] },
    };
    const created: KubeObject = await this.#api.create<KubeObject>(pod, { signal });
    const uid = created.metadata.uid ?? "";
    const request = { boundPod: { name, uid } };
    const { token } = await this.#api.createToken({ namespace, name: "default" }, request, { signal });
    return { identity: `${namespace}/${name}/${uid}`, token };
  }

  /** A token of the webhook's service account. */
  async webhook(): Promise<string> {
    const account = { namespace: this.peers, name: this.fullname };
    const { token } = await this.#api.createToken(account, {}, { signal: AbortSignal.timeout(10_000) });
    return token;
  }

  #bindingOf(agents: string): string {
    return `${this.fullname}-agent:${agents}`;
  }

  async #bind(agents: string): Promise<void> {
    this.#bound.push(agents);
    const subjects = [{ kind: "ServiceAccount", namespace: agents, name: "default" }];
    const bind = async (namespace: string | undefined, kind: string, role: string): Promise<void> => {
      const binding = {
        apiVersion: `${rbac}/v1`,
        kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
        metadata: {
          name: namespace === agents ? role : this.#bindingOf(agents),
          ...(namespace !== undefined && { namespace }),
        },
        roleRef: { apiGroup: rbac, kind, name: role },
        subjects,
      };
      await this.#api.create<KubeObject>(binding, { signal: AbortSignal.timeout(10_000) });
    };
    await bind(undefined, "ClusterRole", `${this.fullname}-agent`);
    await bind(this.peers, "Role", `${this.fullname}-agent`);
    await bind(agents, "ClusterRole", `${this.fullname}-agent-events`);
  }
}
