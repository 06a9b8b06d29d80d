import type { LinkStatus } from "../lib/contract/status/LinkStatus.ts";
import { type ElectionTerm, LeaderElector } from "../lib/kube/election/LeaderElector.ts";
import { EventRecorder } from "../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../lib/kube/KubeApi.ts";
import type { ServerVersion } from "../lib/kube/ServerVersion.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import { Heartbeat } from "../lib/runtime/Heartbeat.ts";
import type { Log } from "../lib/runtime/Log.ts";
import { Notifier } from "../lib/runtime/Notifier.ts";
import type { Random } from "../lib/runtime/Random.ts";
import { runTasks, type Task } from "../lib/runtime/runTasks.ts";
import { AdmissionEvents } from "./admission/AdmissionEvents.ts";
import { admissionLimits } from "./admission/admissionLimits.ts";
import { AdmissionServer } from "./admission/AdmissionServer.ts";
import type { CertificateSource } from "./tls/CertificateSource.ts";
import { WatchedLimits } from "./WatchedLimits.ts";
import { ProbeServer } from "./admission/ProbeServer.ts";
import type { WebhookMetrics } from "./admission/WebhookMetrics.ts";
import { planInjection } from "./inject/planInjection.ts";
import { planPolicyInjection } from "./policy/planPolicyInjection.ts";
import type { LinkedClusterOptions } from "./provision/links/LinkedCluster.ts";
import { ParameterLimits } from "./provision/ParameterLimits.ts";
import { Provisioner } from "./provision/Provisioner.ts";
import { ProvisionPrometheus } from "./provision/ProvisionPrometheus.ts";
import type { SigningPair } from "./tls/CertificateAuthority.ts";
import { MountedCertificates } from "./tls/MountedCertificates.ts";
import { certificateLife } from "./tls/planCertificates.ts";
import { ServingCertificates } from "./tls/ServingCertificates.ts";
import type { WebhookSettings } from "./webhookSettings.ts";

export interface WebhookOptions {
  readonly settings: WebhookSettings;
  readonly api: KubeApi;
  /** The webhook runs it. */
  readonly serverVersion: ServerVersion;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: WebhookMetrics;
  /** Bytes of memory that the process may use; undefined or 0 if unknown. */
  readonly memory: number | undefined;
  readonly connect: LinkedClusterOptions["connect"];
}

/** The half of the webhook that the API server calls. */
interface Admission {
  readonly server: AdmissionServer;
  readonly certificates: CertificateSource;
}

/** One replica of the webhook: admission, its certificates and, on the elected replica, the provisioner. */
export class Webhook {
  readonly #options: WebhookOptions;
  /** Absent where the API server injects by itself. */
  readonly #admission: Admission | undefined;
  readonly #probes: ProbeServer;
  readonly #limits: WatchedLimits;
  readonly #limitsChanged = new Notifier();
  readonly #heartbeats = new Set<Heartbeat>();
  readonly #tasks: Record<string, Task> = {};
  #provisioning: () => readonly unknown[] = () => [];
  #links: () => readonly LinkStatus[] = () => [];
  /** When the served certificate expires, in milliseconds since 1970. */
  #expiresAt: number | undefined;

  constructor(options: WebhookOptions) {
    this.#options = options;
    const { settings, api, clock, log, metrics, serverVersion } = options;
    const controller = "peer-discovery.stellar.org/webhook";
    const events = new EventRecorder({ api, clock, log, controller, instance: settings.pod.name });
    this.#tasks["events"] = (signal) => events.run(signal);
    this.#limits = new WatchedLimits({ ...options, onChange: () => this.#limitsChanged.notify() });
    this.#tasks["limits"] = (signal) => this.#limits.run(signal);
    this.#admission = settings.webhookEnabled ? this.#addAdmission(events) : undefined;
    this.#probes = new ProbeServer({
      ...settings.health,
      log,
      liveness: () => this.#overdue(),
      readiness: () => this.#unready(),
      links: () => this.#links(),
      provisioning: () => this.#provisioning(),
      clock,
      registry: metrics.registry,
    });
    this.#tasks["server version"] = (signal) => serverVersion.run(signal);
    if (settings.provisioner.enabled) this.#addProvisioner(events);
  }

  /**
   * Runs until the signal aborts. Then it releases the provisioner's Lease at once, and serves reviews for the drain
   * delay, until the API server stops calling. Rejects when a loop dies.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { log, settings } = this.#options;
    const { version, image } = settings.injection;
    const says = this.#admission ? `injects ${image}` : "provisions; the API server injects";
    log.info({ event: "webhook.started", version, image }, `webhook ${version} ${says}`);
    try {
      await this.#probes.listen();
      await this.#admission?.server.listen();
      await runTasks(this.#tasks, signal);
    } finally {
      await this.#drain(signal.aborted ? settings.drainDelay : 0);
    }
  }

  #addAdmission(events: EventRecorder): Admission {
    const { settings, clock, log, metrics, memory, serverVersion } = this.#options;
    const { namespaceSelector } = settings.provisioner;
    const admissionEvents = new AdmissionEvents({ ...this.#options, namespaceSelector, events });
    this.#tasks["enabled namespaces"] = (signal) => admissionEvents.run(signal);
    const server = new AdmissionServer({
      ...settings.address,
      events: admissionEvents,
      clock,
      log,
      metrics,
      limits: admissionLimits(memory),
      context: (namespace) => ({
        settings: settings.injection,
        server: { minor: serverVersion.minor() ?? 0 },
        namespace: { name: namespace },
        limits: this.#limits.of(namespace),
      }),
    });
    const certificates = this.#certificateSource(server);
    this.#tasks["certificates"] = (signal) => certificates.run(signal);
    metrics.certificateExpiry(() =>
      this.#expiresAt === undefined ? undefined : (this.#expiresAt - clock.now()) / 1_000,
    );
    return { server, certificates };
  }

  #certificateSource(server: AdmissionServer): CertificateSource {
    const { settings } = this.#options;
    const own = {
      heartbeat: this.#heartbeat("certificates", 30_000),
      onCertificate: (certificate: SigningPair) => {
        this.#expiresAt = certificateLife(certificate.certificate).notAfter;
        server.setCertificate(certificate);
      },
    };
    const { certificateDirectory: directory } = settings;
    const options = { ...this.#options, ...own };
    return directory === ""
      ? new ServingCertificates(options)
      : new MountedCertificates({ ...options, directory });
  }

  #addProvisioner(events: EventRecorder): void {
    const { settings, api, clock, random, log, metrics, serverVersion, connect } = this.#options;
    const { pod } = settings;
    // Liveness watches this loop only while it leads.
    const heartbeat = new Heartbeat("provisioner", clock, 60_000);
    const provisionMetrics = new ProvisionPrometheus(metrics.registry);
    const parameter = this.#parameterLimits(provisionMetrics, () => provisioner.enabled());
    const provisioner = new Provisioner({
      api,
      clock,
      random,
      log,
      settings,
      heartbeat,
      metrics: provisionMetrics,
      events,
      serverMinor: () => serverVersion.minor(),
      limits: (namespace) => this.#limits.of(namespace),
      plan: settings.webhookEnabled ? planInjection : planPolicyInjection,
      onNamespaces: () => this.#limitsChanged.notify(),
      connect,
    });
    this.#links = () => provisioner.links();
    this.#provisioning = () => provisioner.errors();
    const lead = async (term: ElectionTerm, signal: AbortSignal): Promise<void> => {
      heartbeat.beat();
      this.#heartbeats.add(heartbeat);
      const tasks: Record<string, Task> = { provisioner: (inner) => provisioner.lead(term, inner) };
      if (parameter) tasks["injection parameter"] = (inner) => parameter.run(inner);
      try {
        await runTasks(tasks, signal);
      } finally {
        this.#heartbeats.delete(heartbeat);
      }
    };
    const elector = new LeaderElector({
      api,
      clock,
      random,
      log,
      lease: { namespace: pod.namespace, name: settings.provisioner.lease },
      identity: `${pod.namespace}/${pod.name}/${pod.uid}`,
      create: true,
      lead,
      onChange: ({ role }) => metrics.provisioning(role === "leading"),
      heartbeat: this.#heartbeat("election", 15_000),
    });
    this.#tasks["provisioner's election"] = (signal) => elector.run(signal);
  }

  /** Undefined where no policy injects. */
  #parameterLimits(
    metrics: ProvisionPrometheus,
    enabled: () => ReadonlySet<string> | undefined,
  ): ParameterLimits | undefined {
    const { settings, serverVersion } = this.#options;
    if (settings.policyParameter === "") return undefined;
    return new ParameterLimits({
      ...this.#options,
      settings: settings.injection,
      parameter: settings.policyParameter,
      limits: () => {
        const namespaces = this.#limits.synced() ? enabled() : undefined;
        return namespaces && this.#limits.all(namespaces);
      },
      changed: this.#limitsChanged,
      serverMinor: () => serverVersion.minor(),
      onFound: (found) => metrics.parameter(found),
    });
  }

  async #drain(delay: number): Promise<void> {
    if (this.#admission) {
      const { server } = this.#admission;
      server.drain();
      await this.#options.clock.sleep(delay, new AbortController().signal);
      await server.close();
    }
    await this.#probes.close();
  }

  #heartbeat(name: string, period: number): Heartbeat {
    const heartbeat = new Heartbeat(name, this.#options.clock, period);
    this.#heartbeats.add(heartbeat);
    return heartbeat;
  }

  #overdue(): readonly string[] {
    return [...this.#heartbeats]
      .filter((heartbeat) => heartbeat.overdue() > 0)
      .map(({ name }) => `the ${name} loop makes no progress`);
  }

  #unready(): readonly string[] {
    const problems: string[] = [];
    if (this.#admission?.certificates.ready() === false)
      problems.push("there is no certificate that the caBundle trusts");
    if (this.#options.serverVersion.minor() === undefined)
      problems.push("the API server's version is not known yet");
    if (!this.#limits.ready()) problems.push("LimitRanges and ResourceQuotas are not known yet");
    return problems;
  }
}
