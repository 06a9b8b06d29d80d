import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { after, before, describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { admissionLimits } from "../../../webhook/admission/admissionLimits.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { selfSigned } from "./selfSigned.ts";
import { TestAdmission } from "./TestAdmission.ts";
import { neverAborted } from "../../../testkit/api/neverAborted.ts";

const control = await useControlPlane(import.meta.url);
const { body: limit } = admissionLimits(256 * 2 ** 20);

interface Pod extends KubeObject {
  readonly spec: { readonly containers: readonly { readonly name: string }[] };
}

interface Received {
  readonly length: number;
  readonly at: number;
}

describe("the largest review that a real API server sends", { skip: control.skip }, () => {
  const signal = neverAborted;
  const received: Received[] = [];
  /** How many calls are answered with 503 and Retry-After before they are allowed. */
  let busy = 0;
  let api: HttpKubeApi;
  let namespace: string;
  let counter: Server;
  let made = 0;

  /** A webhook that records each review's size and admits the pod. */
  async function openCounter(): Promise<{ url: string; certificate: string }> {
    const { certificate, privateKey } = await selfSigned("counter");
    counter = createServer({ cert: certificate, key: privateKey }, (incoming, outgoing) => {
      const chunks: Buffer[] = [];
      incoming.on("data", (chunk: Buffer) => chunks.push(chunk));
      incoming.on("end", () => {
        const body = Buffer.concat(chunks);
        received.push({ length: body.length, at: performance.now() });
        busy -= 1;
        if (busy >= 0) return outgoing.writeHead(503, { "retry-after": "1" }).end("busy");
        const { request } = JSON.parse(body.toString()) as { readonly request: { readonly uid: string } };
        const response = { uid: request.uid, allowed: true };
        outgoing.setHeader("content-type", "application/json");
        return outgoing.end(
          JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response }),
        );
      });
    });
    // Node closes an idle connection after 5 s, and a slow API server may be just about to reuse it.
    counter.keepAliveTimeout = 0;
    counter.listen(0, "127.0.0.1");
    await once(counter, "listening");
    return { url: `https://127.0.0.1:${(counter.address() as AddressInfo).port}/`, certificate };
  }

  async function register(name: string, url: string, certificate: string): Promise<void> {
    const webhook = {
      name: `${name}.example.com`,
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      failurePolicy: "Fail",
      timeoutSeconds: 20,
      clientConfig: { url, caBundle: Buffer.from(certificate).toString("base64") },
      namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
      objectSelector: { matchLabels: { review: name } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    };
    const configuration = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: `${control.prefix}-${name}` },
      webhooks: [webhook],
    };
    await api.create<KubeObject>(configuration, { signal });
  }

  /**
   * Creates a pod with this many characters that JSON may escape as six bytes each. Deletes it immediately, because
   * megabyte-sized pods slow down every pod list request on this server.
   */
  async function create(review: string, characters: number): Promise<Pod> {
    const container = { name: "core", image: "core", env: [{ name: "A", value: "<".repeat(characters) }] };
    const labels = { review, "stellar.org/node-type": "Validator" };
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { namespace, name: `p${(made += 1)}`, labels },
      spec: { containers: [container], automountServiceAccountToken: false },
    };
    const created = await api.create<Pod>(pod, { signal, deadline: 60_000 });
    const { name } = pod.metadata;
    await api.delete({ apiVersion: "v1", kind: "Pod", namespace, name }, { signal, gracePeriodSeconds: 0 });
    return created;
  }

  async function isStored(characters: number): Promise<boolean> {
    try {
      await create("counted", characters);
      return true;
    } catch (error) {
      if (error instanceof ApiError && /too large/.test(error.message)) return false;
      throw error;
    }
  }

  before(async () => {
    if (control.skip) return;
    api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    namespace = await control.namespace("large");
    const { url, certificate } = await openCounter();
    await register("counted", url, certificate);
    for (let called = false; !called; called = received.length > 0) await create("counted", 1);
  });

  after(async () => {
    if (control.skip) return;
    for (const name of ["counted", "injected"])
      await api
        .delete(
          {
            apiVersion: "admissionregistration.k8s.io/v1",
            kind: "MutatingWebhookConfiguration",
            name: `${control.prefix}-${name}`,
          },
          { signal },
        )
        .catch(() => undefined);
    api.close();
    counter.closeAllConnections();
    counter.close();
  });

  it("is below the limit and not far from it, and its pod is injected", async () => {
    let [stored, refused] = [1_570_000, 1_573_500];
    assert.ok(
      (await isStored(stored)) && !(await isStored(refused)),
      "etcd takes 1.5 MiB, as it usually does",
    );
    while (refused - stored > 100) {
      const middle = Math.floor((stored + refused) / 2);
      if (await isStored(middle)) stored = middle;
      else refused = middle;
    }
    received.length = 0;
    await create("counted", stored);
    const { length = 0 } = received[0] ?? {};
    console.log(`the largest review of a pod that is stored: ${length} bytes, of ${stored} characters`);
    assert.ok(length > 9_400_000 && length <= limit, `${length} bytes`);
    await using admission = await TestAdmission.open();
    await register("injected", `https://127.0.0.1:${admission.port}/mutate`, admission.certificate);
    // Leave space in the object for the agent.
    for (let pod: Pod | undefined; ;) {
      pod = await create("injected", stored - 10_000);
      if (pod.spec.containers.some(({ name }) => name === "peer-agent")) break;
    }
    assert.deepEqual(admission.counted, ["inject"]);
  });

  it("can be longer where the pod can't be stored, up to six times the 3 MiB of a request", async () => {
    received.length = 0;
    await assert.rejects(create("counted", 3 * 2 ** 20 - 500), /larger than max/);
    const { length = 0 } = received[0] ?? {};
    assert.ok(length > 18_800_000 && length <= 2 * limit, `${length} bytes`);
  });

  it("is sent again, a second later, when the answer is 503 with Retry-After", async () => {
    received.length = 0;
    busy = 1;
    await create("counted", 1_000);
    assert.equal(received.length, 2);
    const [first, second] = received.map(({ at }) => at);
    assert.ok((second ?? 0) - (first ?? 0) > 900);
  });
});
