import assert from "node:assert/strict";
import { annotations } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { type InjectionSettings } from "../../../lib/inject/injectionSettings.ts";
import { versionKey } from "../../../lib/policy/injectionPolicy.ts";
import { policySettings } from "../../../lib/policy/policySettings.ts";
import { callServer, type ServerAnswer } from "../../../testkit/api/control-plane/callServer.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { renderChart } from "../../charts/renderChart.ts";

/** The server's response to creating a pod. */
export interface CreatedPod {
  readonly status: number;
  readonly text: string;
  readonly warnings: string;
  readonly pod: {
    readonly metadata: object;
    readonly spec: { readonly containers: readonly { readonly name: string }[] };
  };
}

/** The parameter with these settings, as the chart writes it. */
function parameterOf(settings: InjectionSettings): Readonly<Record<string, string>> {
  const given: Readonly<Record<string, unknown>> = { ...settings, ...settings.resources };
  const data = Object.entries(policySettings).map(([name, { key }]) => [key, String(given[name])] as const);
  return { ...Object.fromEntries(data), [versionKey]: settings.version };
}

/** If a binding names no namespace for its parameter, it uses the pod's namespace. */
function withParameterOfPod(object: KubeObject): KubeObject {
  const { spec } = object as KubeObject & { readonly spec: { readonly paramRef?: object } };
  if (!spec.paramRef) return object;
  return Object.assign({}, object, {
    spec: { ...spec, paramRef: { ...spec.paramRef, namespace: undefined } },
  });
}

/** The chart's policy on a real API server. Each of this test's namespaces has its own parameter. */
export class PolicyNamespaces {
  readonly #control: ControlPlane;

  constructor(control: ControlPlane) {
    this.#control = control;
  }

  /** Installs the policy and waits until it takes effect. */
  async install(settings: InjectionSettings): Promise<void> {
    const { prefix } = this.#control;
    const values = ["injection=policy", `fullnameOverride=${prefix}`, `namespaceSelector.test-run=${prefix}`];
    const { objects } = await renderChart(this.#control, { values });
    const own = objects.filter(
      ({ kind, metadata }) =>
        kind.includes("AdmissionPolicy") && metadata.labels?.["app.kubernetes.io/component"] === "injection",
    );
    const kept = objects.filter(({ metadata }) => metadata.name?.startsWith("stellar-peers-parameter-watch"));
    assert.equal(own.length, 4);
    // Other test files install these too. None deletes them, because kube-apiserver would stop watching ConfigMaps.
    await this.#write(["apply", "--server-side", "--force-conflicts"], kept);
    await this.#write(["create"], own.map(withParameterOfPod));
    const namespace = await this.create("ready", settings);
    const metadata = { name: "validator", labels: { "stellar.org/node-type": "Validator" } };
    const pod = { metadata, spec: { containers: [{ name: "core", image: "core" }] } };
    await eventually("the policy takes effect", patience, async () => {
      const created = await this.post(namespace, pod);
      return created.status === 201 && created.pod.spec.containers.length === 2;
    });
    // The warning policy takes effect independently, before or after the injection policy.
    const wrong = { ...pod, metadata: { ...metadata, annotations: { [annotations.agentMemoryLimit]: "x" } } };
    await eventually("the policy that warns takes effect", patience, async () => {
      return (await this.post(namespace, wrong)).warnings !== "";
    });
  }

  async uninstall(): Promise<void> {
    const { kubectl, prefix } = this.#control;
    for (const [kind, name] of [
      ["mutating", prefix],
      ["validating", `${prefix}-injection`],
    ] as const)
      await kubectl(["delete", `${kind}admissionpolicybinding,${kind}admissionpolicy`, name]);
  }

  /** A namespace with these settings and labels; resolves with its name. */
  async create(
    suffix: string,
    settings: InjectionSettings,
    labels: Readonly<Record<string, string>> = { "peer-discovery.stellar.org/injection": "enabled" },
  ): Promise<string> {
    const namespace = await this.#control.namespace(suffix, { ...labels, "test-run": this.#control.prefix });
    await this.addParameter(namespace, settings);
    return namespace;
  }

  /** Gives a namespace its parameter; `folded` is what the provisioner adds. */
  async addParameter(
    namespace: string,
    settings: InjectionSettings,
    folded: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const metadata = { name: `${this.#control.prefix}-injection` };
    const parameter = { metadata, data: { ...parameterOf(settings), ...folded } };
    const { status, text } = await this.#call(`/api/v1/namespaces/${namespace}/configmaps`, parameter);
    assert.equal(status, 201, text);
  }

  /** Creates the pod as a dry run. */
  async post(namespace: string, pod: unknown): Promise<CreatedPod> {
    const answer = await this.#call(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, pod);
    return { ...answer, pod: JSON.parse(answer.text) as CreatedPod["pod"] };
  }

  async #write(command: readonly string[], items: readonly KubeObject[]): Promise<void> {
    const list = { apiVersion: "v1", kind: "List", items };
    await this.#control.kubectl([...command, "-f", "-"], JSON.stringify(list));
  }

  async #call(path: string, body: unknown): Promise<ServerAnswer> {
    const { url, ca, token } = this.#control;
    return callServer({ url, ca, token, method: "POST", path, body });
  }
}
