import { fileURLToPath } from "node:url";
import { labels } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import {
  startControlPlane,
  type StartedControlPlane,
} from "../../../testkit/api/control-plane/startControlPlane.ts";
import { RealPlane } from "../../../testkit/cluster/planes.ts";
import { LocalCluster } from "../../../testkit/cluster/LocalCluster.ts";
import { FakeCores, type LocalFakeCore } from "../../../testkit/core/LocalCore.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { AgentRights } from "./AgentRights.ts";
import { auditPolicy } from "./auditLog.ts";
import type { SuspensionAsk } from "./findPresences.ts";
import { PatientApi } from "../../../testkit/api/PatientApi.ts";

/** A cluster for faults, with its own API server and etcd and two replicas of the webhook. */
export class ChaosCluster extends LocalCluster<LocalFakeCore> {
  readonly validators = ["alpha", "beta", "gamma", "delta"];
  readonly control: StartedControlPlane;
  readonly asks: SuspensionAsk[] = [];
  readonly agentRights: AgentRights;

  private constructor(control: StartedControlPlane, directory: string) {
    const { close, running } = control;
    super({
      plane: new RealPlane(running, { close, intercept: (api) => new PatientApi(api) }),
      cores: new FakeCores(),
      namespace: "validators",
      dist: fileURLToPath(new URL("../../../dist", import.meta.url)),
      directory,
      replicas: ["webhook-a", "webhook-b"],
    });
    this.control = control;
    this.agentRights = new AgentRights(this.api);
  }

  static async begin(binaries: string, directory: string): Promise<ChaosCluster> {
    const cluster = new ChaosCluster(await startControlPlane(binaries, { auditPolicy }), directory);
    await cluster.start();
    try {
      await cluster.#createValidators();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /** True when a validator's pod that is created now gets an agent. */
  async injects(): Promise<boolean> {
    const pod: KubeObject & { readonly spec: unknown } = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace: this.namespace, name: "trial", labels: { [labels.nodeType]: "Validator" } },
      spec: { containers: [{ name: "core", image: "registry.example/core:1" }] },
    };
    const signal = AbortSignal.any([this.signal, AbortSignal.timeout(15_000)]);
    const made = await this.api.create(pod, { signal, dryRun: true }).catch(() => undefined);
    return made?.metadata.labels?.[labels.injected] === "true";
  }

  override async suspend(name: string, suspended: boolean): Promise<void> {
    this.asks.push({ name, suspended, at: Date.now() });
    await super.suspend(name, suspended);
  }

  override async close(): Promise<void> {
    for (const { process } of [...this.agents(), ...this.webhooks.values()]) process.kill("SIGCONT");
    await super.close();
    await this.plane.close();
  }

  async #createValidators(): Promise<void> {
    await this.labelNamespace();
    await eventually("pods are injected", longPatience, () => this.injects());
    const validatorConfig = { seedSecretRef: "seed" };
    const spec = { nodeType: "Validator", network: "Testnet", version: "v27.1.0", validatorConfig };
    for (const name of this.validators) {
      const metadata = { namespace: this.namespace, name };
      const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata, spec };
      await this.api.create<KubeObject>(node, this);
    }
  }
}
