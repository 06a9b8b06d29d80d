import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { names } from "../../../lib/contract/names.ts";
import type { LinkStatus } from "../../../lib/contract/status/LinkStatus.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import type { Plane } from "../../../testkit/cluster/planes.ts";
import { WebhookReplica } from "../../../testkit/programs/WebhookReplica.ts";
import type { Build } from "./releases.ts";

export const release = "stellar-peer-discovery";

function definitionOf(kind: string): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.cert-manager.io` },
    spec: { group: "cert-manager.io", scope: "Namespaced", names: { kind, plural }, versions },
  };
}

/** One Helm release, and a webhook process of the version that Helm deployed last. */
export class Installation {
  readonly #control: ControlPlane;
  readonly #plane: Plane;
  readonly #directory: string;
  #webhook: WebhookReplica | undefined;
  #replicas = 0;

  constructor(control: ControlPlane, plane: Plane, directory: string) {
    this.#control = control;
    this.#plane = plane;
    this.#directory = directory;
  }

  async install(build: Build, values: readonly string[], certManager: boolean): Promise<void> {
    if (certManager) {
      const items = ["Issuer", "Certificate"].map(definitionOf);
      await this.#control.kubectl(
        ["create", "-f", "-"],
        JSON.stringify({ apiVersion: "v1", kind: "List", items }),
      );
      await this.#control.kubectl(["wait", "--for=condition=Established", "crd", "--all"]);
    }
    const set = values.flatMap((value) => ["--set", value]);
    await this.#control.helm([
      "install",
      release,
      build.chart,
      "-n",
      names.namespace,
      "--create-namespace",
      ...set,
    ]);
    if (certManager) await this.#issueCertificate();
    await this.#startWebhook(build);
  }

  async upgrade(build: Build, flags: readonly string[]): Promise<void> {
    await this.#deploy(build, ["upgrade", release, build.chart, ...flags]);
  }

  /** Returns to the first revision, which installed `build`. */
  async rollBack(build: Build): Promise<void> {
    await this.#deploy(build, ["rollback", release, "1"]);
  }

  /** The provisioner's links. */
  async links(): Promise<readonly LinkStatus[]> {
    return (await (await fetch(`${this.#webhook?.probeUrl}/links`)).json()) as readonly LinkStatus[];
  }

  /** What the webhook logged as a warning or worse. */
  complaints(): readonly string[] {
    const lines = this.#webhook?.process.lines ?? [];
    return lines.filter(({ level }) => level !== "info").map(({ event, msg }) => `webhook: ${event} ${msg}`);
  }

  async close(): Promise<void> {
    await this.#webhook?.process.stop();
  }

  /** As in a rolling update, the previous webhook runs until Helm is done. */
  async #deploy(build: Build, command: readonly string[]): Promise<void> {
    // WebhookReplica replaced the chart's Service with a URL, and a configuration may not have both.
    const service = { name: release, namespace: names.namespace, path: "/mutate", port: 443 };
    await this.#patchClient([
      { op: "remove", path: "/webhooks/0/clientConfig/url" },
      { op: "add", path: "/webhooks/0/clientConfig/service", value: service },
    ]);
    await this.#control.helm([...command, "-n", names.namespace]);
    await this.#webhook?.process.stop();
    await this.#startWebhook(build);
  }

  async #startWebhook({ dist }: Build): Promise<void> {
    this.#replicas += 1;
    // Stands in for the mount of cert-manager's Secret, if the Deployment has one.
    const mount = `process.env.CERTIFICATE_DIR &&= ${JSON.stringify(this.#directory)}`;
    const webhook = await WebhookReplica.start({
      plane: this.#plane,
      namespace: names.namespace,
      directory: this.#directory,
      pod: `webhook-${this.#replicas}`,
      program: join(dist, "webhook.js"),
      circumstances: { flags: ["--import", `data:text/javascript,${encodeURIComponent(mount)}`] },
    });
    this.#webhook = webhook;
    await eventually("the webhook is ready", longPatience, () => webhook.ready());
  }

  /** Stands in for cert-manager and its cainjector. */
  async #issueCertificate(): Promise<void> {
    const authority = await issueAuthority(Date.now());
    const leaf = await issueLeaf(authority, ["127.0.0.1", `${release}.${names.namespace}.svc`]);
    await writeFile(join(this.#directory, "tls.crt"), leaf.certificate);
    await writeFile(join(this.#directory, "tls.key"), leaf.privateKey);
    await writeFile(join(this.#directory, "ca.crt"), authority.certificate);
    const value = Buffer.from(authority.certificate).toString("base64");
    await this.#patchClient([{ op: "add", path: "/webhooks/0/clientConfig/caBundle", value }]);
  }

  async #patchClient(body: readonly object[]): Promise<void> {
    const kind = { apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration" };
    const call = { signal: AbortSignal.timeout(longPatience) };
    await this.#plane.api.patch({ ...kind, name: release }, { type: "json", body }, call);
  }
}
