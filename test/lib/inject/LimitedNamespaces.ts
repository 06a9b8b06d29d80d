import assert from "node:assert/strict";
import type { NamespaceLimits } from "../../../lib/inject/resources/findObstacles.ts";
import { readLimitRange } from "../../../lib/inject/resources/LimitRange.ts";
import { readResourceQuota } from "../../../lib/inject/resources/ResourceQuota.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { callServer } from "../../../testkit/api/control-plane/callServer.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { TestAdmission } from "../../webhook/admission/TestAdmission.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { patchPod } from "./patchPod.ts";

/** A LimitRange or a ResourceQuota. */
export interface LimitObject {
  readonly kind: string;
  readonly spec: object;
}

export interface StoredPod {
  readonly status: { readonly qosClass: string };
  readonly spec: {
    readonly resources?: { readonly limits?: object };
    readonly containers: readonly { readonly name: string }[];
    readonly initContainers?: readonly { readonly name: string }[];
  };
}

/** The server's response: the pod as it would be stored, or the reason for rejecting it. */
export type Verdict =
  | { readonly accepted: true; readonly pod: StoredPod; readonly warnings: string }
  | { readonly accepted: false; readonly message: string };

/** Label of the pods that the server asks the webhook about. */
export const asksWebhook = "drawn.example.org/webhook";

/** Namespaces with LimitRanges and quotas on a real server, and a webhook that knows of them. */
export class LimitedNamespaces {
  readonly #control: ControlPlane;
  readonly #limits = new Map<string, NamespaceLimits>();
  #admission: TestAdmission | undefined;
  #made = 0;

  constructor(control: ControlPlane) {
    this.#control = control;
  }

  async open(): Promise<void> {
    const admission = await TestAdmission.open((namespace) => this.#context(namespace));
    this.#admission = admission;
    await this.#post("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
      metadata: { name: this.#control.prefix },
      webhooks: [
        {
          name: "inject.peer-discovery.stellar.org",
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          failurePolicy: "Fail",
          reinvocationPolicy: "IfNeeded",
          timeoutSeconds: 10,
          objectSelector: { matchLabels: { [asksWebhook]: this.#control.prefix } },
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
          clientConfig: {
            url: `https://127.0.0.1:${admission.port}/mutate`,
            caBundle: Buffer.from(admission.certificate).toString("base64"),
          },
        },
      ],
    });
  }

  async close(): Promise<void> {
    await this.#control.kubectl(["delete", "mutatingwebhookconfiguration", this.#control.prefix]);
    await this.#admission?.server.close();
  }

  /** A namespace with these objects; those that the server refuses are left out. */
  async create(
    objects: readonly LimitObject[],
    labels: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const namespace = await this.#control.namespace(`limited-${(this.#made += 1)}`, labels);
    const stored: LimitObject[] = [];
    for (const [index, object] of objects.entries()) {
      const resource = object.kind === "LimitRange" ? "limitranges" : "resourcequotas";
      const { status, text } = await this.#call("POST", `/api/v1/namespaces/${namespace}/${resource}`, {
        ...object,
        metadata: { name: `n${index}` },
      });
      if (status === 201) stored.push(await this.#count(namespace, JSON.parse(text) as LimitObject));
    }
    this.#limits.set(namespace, {
      ranges: stored.filter(({ kind }) => kind === "LimitRange").map(readLimitRange),
      quotas: stored.filter(({ kind }) => kind === "ResourceQuota").map(readResourceQuota),
    });
    return namespace;
  }

  /** Sets the status as the quota controller would. Without known usage, the server rejects every pod. */
  async #count(namespace: string, object: LimitObject): Promise<LimitObject> {
    if (object.kind !== "ResourceQuota") return object;
    const { metadata, spec } = object as unknown as { metadata: { name: string }; spec: { hard: object } };
    const used = Object.fromEntries(Object.keys(spec.hard).map((name) => [name, "0"]));
    const patch = JSON.stringify({ status: { hard: spec.hard, used } });
    const target = [
      "-n",
      namespace,
      `resourcequota/${metadata.name}`,
      "--subresource=status",
      "--type=merge",
    ];
    const text = await this.#control.kubectl(["patch", ...target, "-p", patch, "-o", "json"]);
    return JSON.parse(text) as LimitObject;
  }

  limitsOf(namespace: string): NamespaceLimits {
    return this.#limits.get(namespace) ?? { ranges: [], quotas: [] };
  }

  #context(namespace: string) {
    const limits = this.#limits.get(namespace);
    return limits ? injectionContext({ limits }) : injectionContext();
  }

  /** The decision for a pod template as the CLI sees it, without server defaults. */
  decide(namespace: string, pod: object) {
    return planInjection(withName(pod), this.#context(namespace));
  }

  /** Dry-runs the pod without an agent. */
  async bare(namespace: string, pod: object): Promise<Verdict> {
    return this.#create(namespace, withName(pod));
  }

  /** Dry-runs the pod with injection by the webhook. */
  async reviewed(namespace: string, pod: object): Promise<Verdict> {
    return this.#create(namespace, withName(pod, { [asksWebhook]: this.#control.prefix }));
  }

  /** Dry-runs the pod with injection by the CLI. */
  async injected(namespace: string, pod: object): Promise<Verdict> {
    return this.#create(namespace, patchPod(withName(pod), this.decide(namespace, pod)));
  }

  async #create(namespace: string, pod: unknown): Promise<Verdict> {
    const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
    const { status, text } = await this.#call("POST", path, pod);
    const answer = JSON.parse(text) as StoredPod & { readonly message: string };
    if (status === 201) return { accepted: true, pod: answer, warnings: "" };
    assert.ok(status >= 400 && status < 500, text);
    return { accepted: false, message: answer.message };
  }

  async #post(path: string, body: unknown): Promise<void> {
    const { status, text } = await this.#call("POST", path, body);
    assert.equal(status, 201, text);
  }

  async #call(method: "POST", path: string, body: unknown): Promise<{ status: number; text: string }> {
    const { url, ca, token } = this.#control;
    return callServer({ url, ca, token, method, path, body });
  }
}

function withName(pod: object, labels: Readonly<Record<string, string>> = {}): object {
  const { metadata } = pod as { metadata?: { labels?: object | null } | null };
  return {
    ...pod,
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...metadata,
      name: "v-0",
      labels: { "stellar.org/node-type": "Validator", ...metadata?.labels, ...labels },
    },
  };
}

/** Whether the pod has an agent. */
export function hasAgent({ spec }: StoredPod): boolean {
  return [...spec.containers, ...(spec.initContainers ?? [])].some(({ name }) => name === "peer-agent");
}
