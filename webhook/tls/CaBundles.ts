import { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi, Patch } from "../../lib/kube/KubeApi.ts";
import type { WebhookConfiguration } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import type { CertificateAuthority } from "./CertificateAuthority.ts";

/** Every CA certificate that the API server must trust, in PEM, the signing one first. */
export function trustBundle({ signing, next, previous }: CertificateAuthority): string {
  return [signing.certificate, ...(next ? [next.certificate] : []), ...previous]
    .map((certificate) => `${certificate.trimEnd()}\n`)
    .join("");
}

/** True if there are webhooks and each caBundle contains the CA's certificate. All in PEM. */
export function trusts(bundles: readonly string[], authority: string): boolean {
  return bundles.length > 0 && bundles.every((bundle) => bundle.includes(authority.trim()));
}

/** Each webhook's caBundle, in PEM; an absent one is empty. */
export function readCaBundles(configuration: WebhookConfiguration | undefined): readonly string[] {
  return (configuration?.webhooks ?? []).map(({ clientConfig }) =>
    Buffer.from(clientConfig?.caBundle ?? "", "base64").toString("utf8"),
  );
}

/**
 * Applies only the caBundle of each webhook, with a separate field manager: Helm and GitOps tools don't own the field,
 * so they don't remove it. The resourceVersion stops the apply from creating a configuration that was deleted
 * meanwhile.
 */
function caBundlePatch(configuration: WebhookConfiguration, bundle: string): Patch {
  const { apiVersion, kind, metadata, webhooks = [] } = configuration;
  const caBundle = Buffer.from(bundle).toString("base64");
  return {
    type: "apply",
    fieldManager: "stellar-peer-discovery-ca",
    force: true,
    body: {
      apiVersion,
      kind,
      metadata: { name: metadata.name, resourceVersion: metadata.resourceVersion },
      webhooks: webhooks.map(({ name }) => ({ name, clientConfig: { caBundle } })),
    },
  };
}

interface CaBundlesOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Name of the MutatingWebhookConfiguration. */
  readonly configuration: string;
  readonly onChange: () => void;
  readonly onFailure: (error: ApiError) => void;
}

/** Milliseconds after which the watch of the configuration is reopened. */
const watchAgeMs = 60_000;

/** Watches and updates the caBundles, which the API server trusts when it calls this webhook. */
export class CaBundles {
  readonly #options: CaBundlesOptions;
  readonly #reflector: Reflector<WebhookConfiguration>;

  constructor(options: CaBundlesOptions) {
    this.#options = options;
    this.#reflector = new Reflector({
      ...options,
      collection: {
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: "MutatingWebhookConfiguration",
        name: options.configuration,
      },
      maxAge: watchAgeMs,
    });
  }

  /** Each webhook's caBundle, in PEM; none while the configuration is unknown or missing. */
  current(): readonly string[] {
    return readCaBundles(this.#configuration());
  }

  /** Resolves with true if every webhook of the configuration now has this bundle. Rejects with an ApiError. */
  async announce(bundle: string, signal: AbortSignal): Promise<boolean> {
    const configuration = this.#configuration();
    const bundles = this.current();
    if (!configuration || bundles.every((found) => found === bundle)) return bundles.length > 0;
    const { api, log } = this.#options;
    const { apiVersion, kind, metadata } = configuration;
    const name = metadata.name ?? "";
    try {
      await api.patch({ apiVersion, kind, name }, caBundlePatch(configuration, bundle), { signal });
    } catch (error) {
      // The configuration has changed or is gone; the watch delivers that.
      if (error instanceof ApiError && (error.status === 409 || error.status === 404)) return false;
      throw error;
    }
    log.info(
      { event: "tls.cabundle", configuration: name },
      `updated the caBundle of MutatingWebhookConfiguration ${name}`,
    );
    return true;
  }

  /** Watches the configuration until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal);
  }

  #configuration(): WebhookConfiguration | undefined {
    return this.#reflector.items().values().next().value;
  }
}
