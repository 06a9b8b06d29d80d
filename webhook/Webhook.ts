import { CommonMetadata } from "../lib/kube/CommonMetadata.ts";
import { EventRecorder } from "../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../lib/kube/KubeApi.ts";
import type { ServerVersion } from "../lib/kube/ServerVersion.ts";
import type { Clock } from "../lib/runtime/Clock.ts";
import { Heartbeat } from "../lib/runtime/Heartbeat.ts";
import type { Log } from "../lib/runtime/Log.ts";
import type { Random } from "../lib/runtime/Random.ts";
import { runTasks, type Task } from "../lib/runtime/runTasks.ts";
import { ProbeServer } from "../lib/runtime/serving/ProbeServer.ts";
import { AdmissionEvents } from "./admission/AdmissionEvents.ts";
import { admissionLimits } from "./admission/admissionLimits.ts";
import { AdmissionServer } from "./admission/AdmissionServer.ts";
import type { CertificateSource } from "./tls/CertificateSource.ts";
import type { WebhookMetrics } from "./admission/WebhookMetrics.ts";
import { Provisioner, type ProvisionerOptions } from "./provision/Provisioner.ts";
import { ProvisionPrometheus } from "./provision/ProvisionPrometheus.ts";
import type { SigningPair } from "./tls/CertificateAuthority.ts";
import { MountedCertificates } from "./tls/MountedCertificates.ts";
import { certificateLife } from "./tls/planCertificates.ts";
import { ServingCertificates } from "./tls/ServingCertificates.ts";
import { WatchedLimits } from "./WatchedLimits.ts";
import type { WebhookSettings } from "./webhookSettings.ts";
import { withCommonMetadata } from "./withCommonMetadata.ts";

export interface WebhookOptions {
  readonly settings: WebhookSettings;
  readonly api: KubeApi;
  /** `run` starts it. */
  readonly serverVersion: ServerVersion;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly metrics: WebhookMetrics;
  /** Bytes of memory that the process may use; undefined or 0 if unknown. */
  readonly memory: number | undefined;
  readonly connect: ProvisionerOptions["connect"];
}

/** The part of the webhook that the API server calls. */
interface Admission {
  readonly server: AdmissionServer;
  readonly certificates: CertificateSource;
  /** Of the certificates' loop. */
  readonly heartbeat: Heartbeat;
}

/**
 * One replica of the webhook's process. It runs two independent things: admission with its certificates, and the
 * provisioner, a controller with its own election (provision/Provisioner.ts). Either may be turned off.
 */
export class Webhook {
  readonly #options: WebhookOptions & { readonly common: CommonMetadata };
  /** Undefined if only an admission policy injects. */
  readonly #admission: Admission | undefined;
  readonly #provisioner: Provisioner | undefined;
  readonly #probes: ProbeServer;
  readonly #limits: WatchedLimits;
  readonly #tasks: Record<string, Task> = {};
  /** When the served certificate expires, in milliseconds since 1970. */
  #expiresAt: number | undefined;

  constructor(given: WebhookOptions) {
    const common = new CommonMetadata(given.settings.common);
    const options = { ...given, api: withCommonMetadata(given.api, common), common };
    this.#options = options;
    const { settings, api, clock, log, metrics, serverVersion } = options;
    const controller = "peer-discovery.stellar.org/webhook";
    const events = new EventRecorder({ api, clock, log, controller, instance: settings.pod.name });
    this.#limits = new WatchedLimits(options);
    this.#tasks["events"] = (signal) => events.run(signal);
    this.#tasks["limits"] = (signal) => this.#limits.run(signal);
    this.#tasks["server version"] = (signal) => serverVersion.run(signal);
    this.#admission = settings.webhookEnabled ? this.#addAdmission(events) : undefined;
    this.#provisioner = settings.provisioner.enabled ? this.#addProvisioner(events) : undefined;
    this.#probes = new ProbeServer({
      ...settings.health,
      clock,
      log,
      registry: metrics.registry,
      liveness: () => this.#livenessProblems(),
      readiness: () => this.#readinessProblems(),
    });
    this.#probes.get("/links", () => this.#provisioner?.links() ?? []);
    this.#probes.get("/provisioning", () => this.#provisioner?.errors() ?? []);
  }

  /**
   * Runs until the signal aborts. Then it releases the provisioner's Lease at once, and serves reviews for the drain
   * delay, until the API server stops calling. Rejects when a loop dies.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { log, settings } = this.#options;
    const { version, image } = settings.injection;
    const role = this.#admission ? `injects ${image}` : "provisions; the API server injects";
    log.info({ event: "webhook.started", version, image }, `webhook ${version} ${role}`);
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
    const heartbeat = new Heartbeat("certificates", clock, 30_000);
    const certificates = this.#certificateSource(server, heartbeat);
    this.#tasks["certificates"] = (signal) => certificates.run(signal);
    metrics.certificateExpiry(() =>
      this.#expiresAt === undefined ? undefined : (this.#expiresAt - clock.now()) / 1_000,
    );
    return { server, certificates, heartbeat };
  }

  #certificateSource(server: AdmissionServer, heartbeat: Heartbeat): CertificateSource {
    const { settings } = this.#options;
    const own = {
      heartbeat,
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

  #addProvisioner(events: EventRecorder): Provisioner {
    const { metrics, serverVersion } = this.#options;
    const provisioner = new Provisioner({
      ...this.#options,
      metrics: new ProvisionPrometheus(metrics.registry),
      events,
      serverMinor: () => serverVersion.minor(),
      limits: this.#limits,
    });
    this.#tasks["provisioner"] = (signal) => provisioner.run(metrics.provisioning, signal);
    return provisioner;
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

  #livenessProblems(): readonly string[] {
    const admission = this.#admission ? [this.#admission.heartbeat] : [];
    return [...admission, ...(this.#provisioner?.heartbeats() ?? [])]
      .filter((heartbeat) => heartbeat.overdue() > 0)
      .map(({ name }) => `the ${name} loop makes no progress`);
  }

  #readinessProblems(): readonly string[] {
    const problems: string[] = [];
    if (this.#admission?.certificates.ready() === false)
      problems.push("there is no certificate that the caBundle trusts");
    if (this.#options.serverVersion.minor() === undefined)
      problems.push("the API server's version is not known yet");
    if (!this.#limits.ready()) problems.push("LimitRanges and ResourceQuotas are not known yet");
    return problems;
  }
}
