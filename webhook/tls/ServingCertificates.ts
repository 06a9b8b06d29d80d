import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { runTasks } from "../../lib/runtime/runTasks.ts";
import type { WebhookSettings } from "../webhookSettings.ts";
import { AuthorityStore } from "./AuthorityStore.ts";
import { CaBundles, trustBundle, trusts } from "./CaBundles.ts";
import {
  type CertificateAuthority,
  issueLeaf,
  type ServingLeaf,
  type SigningPair,
} from "./CertificateAuthority.ts";
import { CertificateLoop } from "./CertificateLoop.ts";
import type { CertificateSource } from "./CertificateSource.ts";
import { certificateLife, planLeaf } from "./planCertificates.ts";

interface ServingCertificatesOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly settings: Pick<
    WebhookSettings,
    "pod" | "service" | "caSecret" | "certificateNames" | "webhookConfiguration"
  >;
  /** Serve this certificate from now on. */
  readonly onCertificate: (certificate: SigningPair) => void;
  readonly heartbeat?: Heartbeat;
}

/** Milliseconds between two reconciles without a change. */
const periodMs = 30_000;

/**
 * Keeps this replica's serving certificate and the configuration's caBundle in step with the shared CA. Rewrites a
 * changed caBundle as soon as the watch shows it. Retries failures with backoff, and serves the last certificate
 * meanwhile.
 */
export class ServingCertificates implements CertificateSource {
  readonly #options: ServingCertificatesOptions;
  readonly #authority: AuthorityStore;
  readonly #bundles: CaBundles;
  readonly #loop: CertificateLoop;
  #leaf: ServingLeaf | undefined;

  constructor(options: ServingCertificatesOptions) {
    const { settings } = options;
    const onChange = (): void => this.#loop.notify();
    const onFailure = (error: ApiError): void => this.#loop.failed(error);
    this.#options = options;
    this.#loop = new CertificateLoop({
      ...options,
      period: periodMs,
      subject: "the CA or the caBundle",
      reconcile: (signal) => this.#reconcile(signal),
    });
    const secret = { namespace: settings.pod.namespace, name: settings.caSecret };
    this.#authority = new AuthorityStore({
      ...options,
      secret,
      isTrusted: (certificate) => trusts(this.#bundles.current(), certificate),
      onChange,
      onFailure,
    });
    this.#bundles = new CaBundles({
      ...options,
      configuration: settings.webhookConfiguration,
      onChange,
      onFailure,
    });
  }

  ready(): boolean {
    if (!this.#leaf || !trusts(this.#bundles.current(), this.#leaf.authority)) return false;
    return certificateLife(this.#leaf.certificate).notAfter > this.#options.clock.now();
  }

  async run(signal: AbortSignal): Promise<void> {
    await runTasks(
      {
        "CA watch": (inner) => this.#authority.run(inner),
        "webhook configuration watch": (inner) => this.#bundles.run(inner),
        certificates: (inner) => this.#loop.run(inner),
      },
      signal,
    );
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    // An expired certificate is replaced first: the API server may refuse the writes that follow.
    const known = this.#authority.known();
    if (known) await this.#serve(known, false);
    const authority = await this.#authority.ensure(signal).catch(async (error: unknown) => {
      // Even if the Secret can't be written, the API server must trust the current CA.
      await this.#announce(this.#authority.known(), signal);
      throw error;
    });
    await this.#announce(authority, signal);
  }

  /** Serves a certificate of the CA, and puts the CA in the caBundle. */
  async #announce(authority: CertificateAuthority | undefined, signal: AbortSignal): Promise<void> {
    if (!authority) return;
    // The first leaf does not wait for the configuration, which may be installed later.
    if (!this.#leaf) await this.#serve(authority, false);
    if (this.#bundles.current().length === 0) return;
    const trusted = await this.#bundles.announce(trustBundle(authority), signal);
    await this.#serve(authority, trusted);
  }

  async #serve(authority: CertificateAuthority, trusted: boolean): Promise<void> {
    const { clock, log, onCertificate } = this.#options;
    const plan = planLeaf(this.#leaf, authority, trusted, clock.now());
    if (plan.action === "keep") return;
    const pair = await issueLeaf(authority.signing, this.#names());
    this.#leaf = { ...pair, authority: authority.signing.certificate };
    onCertificate(pair);
    const until = new Date(certificateLife(pair.certificate).notAfter).toISOString();
    log.info(
      { event: "tls.leaf", reason: plan.reason, until },
      `issued a serving certificate (${plan.reason}), valid until ${until}`,
    );
  }

  #names(): readonly string[] {
    const { service, certificateNames } = this.#options.settings;
    const inCluster = `${service.name}.${service.namespace}`;
    return [`${inCluster}.svc`, `${inCluster}.svc.cluster.local`, inCluster, ...certificateNames];
  }
}
