import { Registry } from "prom-client";
import type { EventNote } from "../../lib/kube/EventRecorder.ts";
import { HttpKubeApi } from "../../lib/kube/http/HttpKubeApi.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import { type Clock, systemClock } from "../../lib/runtime/Clock.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";
import { parseInjectionSettings } from "../../lib/inject/injectionSettings.ts";
import { ProvisionPrometheus } from "../../webhook/provision/ProvisionPrometheus.ts";
import { Provisioner, type ProvisionerOptions } from "../../webhook/provision/Provisioner.ts";
import { WatchedLimits } from "../../webhook/WatchedLimits.ts";
import { RecordedLog } from "./RecordedLog.ts";

export interface RunningProvisionerOptions {
  readonly api: KubeApi;
  readonly peersNamespace: string;
  /** The name of the ClusterRole, unique to this test. */
  readonly clusterRole: string;
  /** Labels that identify this test's namespaces. */
  readonly namespaceLabels: Readonly<Record<string, string>>;
  /** The name of the Role in the peers' namespace. */
  readonly peersRole?: string;
  readonly remediation?: "off" | "evict";
  readonly apiPorts?: readonly number[];
  readonly linkedClusters?: readonly string[];
  /** Connects to other clusters' APIs, by default over HTTP. */
  readonly connect?: ProvisionerOptions["connect"];
  readonly clock?: Clock;
  /** Selects the pods that the webhook sees. */
  readonly podSelector?: string;
}

/** A provisioner that leads until `stop`. */
export class RunningProvisioner {
  readonly log = new RecordedLog();
  readonly registry = new Registry();
  readonly events: EventNote[] = [];
  readonly provisioner: Provisioner;
  /** How many times it has compared the actual state with the desired state. */
  reconciles = 0;
  readonly #ending = new AbortController();
  readonly #running: Promise<unknown>;

  constructor(options: RunningProvisionerOptions) {
    const { api, peersNamespace, clusterRole, namespaceLabels } = options;
    const { peersRole = "agent", remediation = "off", apiPorts = [6443], podSelector = "" } = options;
    const { clock = systemClock, linkedClusters = [] } = options;
    const { connect = (connection) => new HttpKubeApi({ connection, clock }) } = options;
    const namespaceSelector = Object.entries(namespaceLabels)
      .map((pair) => pair.join("="))
      .join(",");
    const environment = { AGENT_IMAGE: "agent:1", PEERS_NAMESPACE: peersNamespace };
    this.provisioner = new Provisioner({
      api,
      clock,
      random: systemRandom,
      log: this.log,
      metrics: new ProvisionPrometheus(this.registry),
      events: { record: (note) => void this.events.push(note) },
      serverMinor: () => 37,
      connect,
      limits: new WatchedLimits({ api, clock, random: systemRandom, log: this.log }),
      settings: {
        webhookEnabled: true,
        policyParameter: "",
        injection: parseInjectionSettings(environment, "1.0.0").settings,
        pod: { namespace: peersNamespace, name: "webhook-0", uid: "webhook-0" },
        provisioner: {
          enabled: true,
          lease: "provisioner",
          remediation,
          apiPorts,
          namespaceSelector,
          podSelector,
          linkedClusters,
        },
        roles: { cluster: clusterRole, peers: peersRole, list: "", events: `${clusterRole}-events` },
      },
    });
    const { signal } = this.#ending;
    this.#running = this.provisioner.lead(signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    for (const heartbeat of this.provisioner.heartbeats()) heartbeat.beat = () => void (this.reconciles += 1);
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#running;
  }
}
