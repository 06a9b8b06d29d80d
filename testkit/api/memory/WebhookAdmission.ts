import { randomUUID } from "node:crypto";
import { request as startRequest } from "node:https";
import { text } from "node:stream/consumers";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { withDeadline } from "../../../lib/runtime/withDeadline.ts";
import type { JsonObject } from "./JsonObject.ts";
import { jsonPatch } from "./patchObject.ts";
import { refusals } from "./refusals.ts";
import { type LabelSelector, matchesLabelSelector } from "./selectors.ts";
import type { StoredMeta, StoredObject } from "./StoredObject.ts";

interface AdmissionRequest {
  /** The pod to create, with its defaults. */
  readonly pod: JsonObject;
  readonly namespace: StoredObject;
  /** All MutatingWebhookConfigurations, sorted by name. */
  readonly configurations: readonly StoredObject[];
  readonly dryRun: boolean;
  readonly signal: AbortSignal;
}

/** Can change or refuse a pod before it is created. */
export interface Admission {
  /** Resolves with the pod to store. Rejects with the server's ApiError. */
  admit(request: AdmissionRequest): Promise<JsonObject>;
}

/** The supported fields of a webhook in a MutatingWebhookConfiguration. */
interface MutatingWebhook {
  readonly name: string;
  readonly clientConfig: {
    readonly url?: string;
    readonly service?: { readonly namespace: string; readonly name: string; readonly path?: string };
    readonly caBundle?: string;
  };
  readonly rules?: readonly {
    readonly apiGroups?: readonly string[];
    readonly apiVersions?: readonly string[];
    readonly operations?: readonly string[];
    readonly resources?: readonly string[];
    readonly scope?: string;
  }[];
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
  readonly failurePolicy?: "Fail" | "Ignore";
  readonly timeoutSeconds?: number;
}

type Labels = Readonly<Record<string, string>> | undefined;

function names(list: readonly string[] | undefined, wanted: string): boolean {
  return list?.some((entry) => entry === "*" || entry === wanted) ?? false;
}

/**
 * Whether a webhook applies to a new pod, given the pod's and the namespace's labels. Its matchConditions (CEL) always
 * count as met, so it applies to more pods than on a real server.
 */
function callsForPod(webhook: MutatingWebhook, pod: Labels, namespace: Labels): boolean {
  const { rules = [], namespaceSelector = {}, objectSelector = {} } = webhook;
  const ruled = rules.some(
    ({ apiGroups, apiVersions, operations, resources, scope = "*" }) =>
      names(apiGroups, "") &&
      names(apiVersions, "v1") &&
      names(operations, "CREATE") &&
      (names(resources, "pods") || names(resources, "*/*")) &&
      scope !== "Cluster",
  );
  return (
    ruled && matchesLabelSelector(namespaceSelector, namespace) && matchesLabelSelector(objectSelector, pod)
  );
}

interface AdmissionResponse {
  readonly uid?: string;
  readonly allowed?: boolean;
  readonly patchType?: string;
  /** A JSON patch in base64. */
  readonly patch?: string;
  readonly status?: { readonly code?: number; readonly reason?: string; readonly message?: string };
}

/** Sends an AdmissionReview over HTTPS, trusting only the webhook's caBundle. Rejects without a usable response. */
async function postReview(
  { url, caBundle }: { readonly url: string | undefined; readonly caBundle?: string },
  review: { readonly request: { readonly uid: string } },
  signal: AbortSignal,
): Promise<AdmissionResponse> {
  if (url === undefined) throw new Error("no endpoints available for service: none can be reached from here");
  const ca = caBundle === undefined ? {} : { ca: Buffer.from(caBundle, "base64") };
  const answer = await post(url, ca, JSON.stringify(review), signal);
  const { response } = JSON.parse(answer) as { readonly response?: AdmissionResponse };
  if (response?.uid !== review.request.uid)
    throw new Error(`expected response.uid=${review.request.uid}, got ${response?.uid ?? "none"}`);
  return response;
}

function post(
  url: string,
  tls: { readonly ca?: Buffer },
  body: string,
  signal: AbortSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(body) };
    const outgoing = startRequest(
      url,
      { ...tls, method: "POST", headers, agent: false, signal },
      (incoming) => {
        text(incoming).then((answer) => {
          if (incoming.statusCode === 200) resolve(answer);
          else reject(new Error(`the webhook answered ${incoming.statusCode}`));
        }, reject);
      },
    );
    outgoing.on("error", reject);
    outgoing.end(body);
  });
}

const defaultTimeout = 10;

const pods = { group: "", version: "v1", resource: "pods" };

const podKind = { group: "", version: "v1", kind: "Pod" };

/**
 * Calls each mutating webhook once in name order. `services` has the port on 127.0.0.1 of each Service, by
 * `namespace/name`; any other Service is unreachable, so the failurePolicy applies. Ignores matchConditions and
 * reinvocationPolicy, and drops warnings. Does nothing if no webhook matches the pod.
 */
export class WebhookAdmission implements Admission {
  readonly #clock: Clock;
  readonly #services: ReadonlyMap<string, number>;

  constructor(clock: Clock, services: ReadonlyMap<string, number> = new Map()) {
    this.#services = services;
    this.#clock = clock;
  }

  async admit(request: AdmissionRequest): Promise<JsonObject> {
    const { configurations, namespace } = request;
    let pod = request.pod;
    for (const configuration of configurations) {
      for (const webhook of (configuration["webhooks"] ?? []) as readonly MutatingWebhook[]) {
        const { labels } = pod["metadata"] as StoredMeta;
        if (callsForPod(webhook, labels, namespace.metadata.labels))
          pod = await this.#mutate(webhook, { ...request, pod });
      }
    }
    return pod;
  }

  async #mutate(webhook: MutatingWebhook, request: AdmissionRequest): Promise<JsonObject> {
    const response = await this.#ask(webhook, request);
    if (!response) return request.pod;
    if (!response.allowed) throw denial(webhook.name, response);
    if (response.patch === undefined) return request.pod;
    try {
      return jsonPatch(request.pod, decodePatch(response.patch)) as JsonObject;
    } catch (error) {
      throw refusals.internal(error instanceof Error ? error.message : String(error));
    }
  }

  #urlOf({ clientConfig: { service, url } }: MutatingWebhook): string | undefined {
    const port = service && this.#services.get(`${service.namespace}/${service.name}`);
    return port === undefined ? url : `https://127.0.0.1:${port}${service?.path ?? "/"}`;
  }

  /** Returns undefined if the call failed and the failurePolicy ignores failures. */
  async #ask(webhook: MutatingWebhook, request: AdmissionRequest): Promise<AdmissionResponse | undefined> {
    const { timeoutSeconds = defaultTimeout, failurePolicy = "Fail", name } = webhook;
    const { signal } = request;
    try {
      return await withDeadline(this.#clock, timeoutSeconds * 1000, signal, (ending) =>
        postReview({ ...webhook.clientConfig, url: this.#urlOf(webhook) }, reviewOf(request), ending),
      );
    } catch (error) {
      signal.throwIfAborted();
      if (failurePolicy === "Ignore") return undefined;
      const cause = error instanceof Error ? error.message : String(error);
      throw refusals.internal(`failed calling webhook ${JSON.stringify(name)}: ${cause}`);
    }
  }
}

function denial(name: string, { status = {} }: AdmissionResponse): ApiError {
  const denied = `admission webhook ${JSON.stringify(name)} denied the request`;
  const why = status.message ?? status.reason;
  const message = why ? `${denied}: ${why}` : `${denied} without explanation`;
  return new ApiError({ status: Math.max(400, status.code ?? 0), reason: status.reason ?? "", message });
}

function decodePatch(patch: string): readonly unknown[] {
  return JSON.parse(Buffer.from(patch, "base64").toString("utf8")) as readonly unknown[];
}

function reviewOf({ pod, namespace, dryRun }: AdmissionRequest) {
  const { name } = pod["metadata"] as StoredMeta;
  const request = {
    uid: randomUUID(),
    kind: podKind,
    resource: pods,
    requestKind: podKind,
    requestResource: pods,
    ...(name && { name }),
    namespace: namespace.metadata.name,
    operation: "CREATE",
    userInfo: { username: "kubernetes-admin", groups: ["system:masters", "system:authenticated"] },
    object: pod,
    oldObject: null,
    dryRun,
    options: { apiVersion: "meta.k8s.io/v1", kind: "CreateOptions" },
  };
  return { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", request };
}
