import { ApiError } from "../../lib/kube/ApiError.ts";
import type { CommonMetadata } from "../../lib/kube/CommonMetadata.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Secret } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { authoritySecret, readAuthority } from "./authoritySecret.ts";
import { type CertificateAuthority, issueAuthority } from "./CertificateAuthority.ts";
import { certificateLife, planAuthority } from "./planCertificates.ts";

export interface AuthorityStoreOptions {
  readonly api: KubeApi;
  /** What `api` adds to each write; nothing by default. */
  readonly common?: CommonMetadata;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly secret: { readonly namespace: string; readonly name: string };
  /** Whether the API server trusts this CA, in PEM. The staged one signs only then. */
  readonly isTrusted: (certificate: string) => boolean;
  readonly onChange: () => void;
  /** The watch of the Secret fails; called once until it recovers. */
  readonly onFailure: (error: ApiError) => void;
}

/** Milliseconds after which the watch of the Secret is reopened. */
const watchAgeMs = 60_000;

/**
 * The number of earlier CAs that stay trusted. Replicas serve certificates of a new CA within seconds, so one is
 * enough; the other is for a CA that is soon replaced again. The limit is a count and not a time, because clocks
 * differ.
 */
const maximumPrevious = 2;

/**
 * Whether no update can write the CA: a Secret's type can't change, and an immutable one not at all (Kubernetes,
 * ValidateSecretUpdate).
 */
function needsRecreation({ immutable, type }: Secret): boolean {
  return immutable === true || type !== "kubernetes.io/tls";
}

/**
 * The CA that all replicas share, in a Secret. The first replica creates it, the others adopt it. If the Secret is
 * deleted or damaged, a replica that remembers the CA restores it, so that certificates in use stay trusted.
 */
export class AuthorityStore {
  readonly #options: AuthorityStoreOptions;
  readonly #reflector: Reflector<Secret>;
  #lastGood: CertificateAuthority | undefined;
  #isLabeled = false;

  constructor(options: AuthorityStoreOptions) {
    const { api, clock, random, secret, onChange, onFailure } = options;
    this.#options = options;
    this.#reflector = new Reflector({
      api,
      clock,
      random,
      collection: { apiVersion: "v1", kind: "Secret", ...secret },
      maxAge: watchAgeMs,
      onChange,
      onFailure,
    });
  }

  /** The last valid CA; undefined before the first. */
  known(): CertificateAuthority | undefined {
    return this.#lastGood;
  }

  /** Watches the Secret until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal);
  }

  /**
   * Creates, restores or rotates the CA if necessary, and resolves with it. Resolves with undefined while the watch has
   * not delivered the Secret or another replica's change. Rejects with an ApiError.
   */
  async ensure(signal: AbortSignal): Promise<CertificateAuthority | undefined> {
    if (!this.#reflector.synced()) return undefined;
    const [secret] = this.#reflector.items().values();
    const now = this.#options.clock.now();
    if (!secret) return this.#restore(undefined, "the Secret did not exist", signal);
    const reading = readAuthority(secret, now);
    if (!reading.ok) return this.#restore(secret, reading.problem, signal);
    this.#adopt(reading.authority);
    const authority = await this.#rotate(secret, reading.authority, now, signal);
    if (authority === reading.authority) await this.#label(secret, signal);
    return authority;
  }

  /**
   * Brings the Secret's common labels and annotations up to date. It does so once, because replicas with different
   * settings run side by side during an upgrade. A refusal must not keep the webhook from serving.
   */
  async #label(secret: Secret, signal: AbortSignal): Promise<void> {
    const { api, common } = this.#options;
    try {
      if (!this.#isLabeled && common?.isOn(secret) === false) await api.update(secret, { signal });
      this.#isLabeled = true;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      this.#isLabeled = !error.transient && error.status !== 409;
    }
  }

  async #restore(
    over: Secret | undefined,
    problem: string,
    signal: AbortSignal,
  ): Promise<CertificateAuthority | undefined> {
    const now = this.#options.clock.now();
    const kept = this.#lastGood;
    const restored = kept !== undefined && certificateLife(kept.signing.certificate).notAfter > now;
    const authority = restored ? kept : { signing: await issueAuthority(now), next: undefined, previous: [] };
    const why = `${restored ? "restored" : "created"}, because ${over ? `the Secret was invalid: ${problem}` : problem}`;
    return this.#write(over, authority, why, signal);
  }

  async #rotate(
    over: Secret,
    authority: CertificateAuthority,
    now: number,
    signal: AbortSignal,
  ): Promise<CertificateAuthority | undefined> {
    const { signing, next, previous } = authority;
    const plan = planAuthority(authority, now);
    if (plan === "stage") {
      const staged = { signing, next: await issueAuthority(now), previous };
      return this.#write(over, staged, "the next CA is staged; it is trusted now and signs in a day", signal);
    }
    if (plan === "promote" && next && this.#options.isTrusted(next.certificate)) {
      const earlier = [signing.certificate, ...previous].slice(0, maximumPrevious);
      const promoted = { signing: next, next: undefined, previous: earlier };
      return this.#write(over, promoted, "the staged CA signs from now on", signal);
    }
    return authority;
  }

  async #write(
    over: Secret | undefined,
    authority: CertificateAuthority,
    why: string,
    signal: AbortSignal,
  ): Promise<CertificateAuthority | undefined> {
    const { api, log, secret } = this.#options;
    const object = authoritySecret(secret, authority, over);
    try {
      await (over ? api.update(object, { signal }) : api.create(object, { signal }));
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // Another replica was first; the watch delivers its CA.
      if (error.status === 409) return undefined;
      // A policy may refuse an update with 422, too.
      if (error.status === 422 && over && needsRecreation(over)) return this.#remove(over, signal);
      throw error;
    }
    log.info(
      { event: "tls.ca", secret: `${secret.namespace}/${secret.name}` },
      `CA in Secret ${secret.name}: ${why}`,
    );
    this.#lastGood = authority;
    return authority;
  }

  /** The next reconcile creates it again. */
  async #remove(secret: Secret, signal: AbortSignal): Promise<undefined> {
    const { api } = this.#options;
    const uid = secret.metadata.uid;
    const reference = { apiVersion: "v1", kind: "Secret", ...this.#options.secret };
    await api.delete(reference, { signal, ...(uid !== undefined && { uid }) });
    return undefined;
  }

  #adopt(authority: CertificateAuthority): void {
    const { log, secret } = this.#options;
    if (this.#lastGood?.signing.certificate !== authority.signing.certificate)
      log.info(
        { event: "tls.ca", secret: `${secret.namespace}/${secret.name}` },
        `using the CA in Secret ${secret.name}`,
      );
    this.#lastGood = authority;
  }
}
