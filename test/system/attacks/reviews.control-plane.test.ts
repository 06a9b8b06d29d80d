import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { labels } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { RealPlane } from "../../../testkit/cluster/planes.ts";
import { WebhookReplica } from "../../../testkit/programs/WebhookReplica.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { admissionReview } from "../../webhook/admission/admissionReview.ts";

const control = await useControlPlane(import.meta.url);
const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

describe("who posts reviews to the webhook from the network", { skip: control.skip }, () => {
  const fullname = control.prefix;
  let directory: string;
  let plane: RealPlane;
  let replica: WebhookReplica;
  let enabled: string;
  let elsewhere: string;

  /** Forges a review of a pod with an invalid annotation in this namespace. */
  const forge = async (namespace: string, name: string): Promise<number> => {
    const object = {
      metadata: {
        name,
        labels: { [labels.nodeType]: "Validator" },
        annotations: { "peer-discovery.stellar.org/reload": "sighup" },
      },
      spec: { containers: [{ name: "core", image: "core" }] },
    };
    const body = JSON.stringify(admissionReview({ namespace, object }));
    return new Promise((resolve, reject) => {
      const headers = { "content-type": "application/json", "content-length": Buffer.byteLength(body) };
      const at = { host: "127.0.0.1", port: replica.port, path: "/mutate", method: "POST", headers };
      request({ ...at, rejectUnauthorized: false }, (answer) => {
        answer.resume().on("end", () => resolve(answer.statusCode ?? 0));
      })
        .on("error", reject)
        .end(body);
    });
  };
  const events = async (namespace: string): Promise<readonly string[]> => {
    const text = await control.kubectl(["get", "events.events.k8s.io", "-n", namespace, "-o", "json"]);
    const { items } = JSON.parse(text) as {
      items: readonly (KubeObject & { regarding: { name: string } })[];
    };
    return items.map(({ regarding }) => regarding.name);
  };

  before(async () => {
    if (control.skip) return;
    directory = await mkdtemp(join(tmpdir(), "reviews-"));
    const own = { "test-run": fullname };
    const system = await control.namespace("system");
    enabled = await control.namespace("enabled", { ...own, [labels.injection]: "enabled" });
    elsewhere = await control.namespace("elsewhere", own);
    const { helm } = control;
    const chart = folder("../../../charts/stellar-peer-discovery");
    plane = new RealPlane(control);
    const values = `fullnameOverride=${fullname},namespaceSelector.test-run=${fullname},global.imageRegistry=registry.example`;
    await helm(["install", fullname, chart, "-n", system, "--set", values]);
    const program = folder("../../../dist/webhook.js");
    replica = await WebhookReplica.start({ plane, namespace: system, program, directory, fullname });
    await eventually("it is ready", longPatience, () => replica.ready());
  });
  after(async () => {
    if (control.skip) return;
    await replica?.process.stop();
    await control.helm(["uninstall", fullname, "-n", `${fullname}-system`]);
    await plane?.close();
    await rm(directory, { recursive: true, force: true });
  });

  it("gets no Event into a namespace that is not enabled, and a few into one that is", async () => {
    for (let pod = 0; pod < 200; pod += 1) {
      assert.equal(await forge(elsewhere, `forged-${pod}`), 200);
      assert.equal(await forge(enabled, `forged-${pod}`), 200);
    }
    await eventually(
      "those of the enabled namespace",
      patience,
      async () => (await events(enabled)).length > 0,
    );
    assert.deepEqual(await events(elsewhere), []);
    const count = (await events(enabled)).length;
    assert.ok(count <= 60, `${count} Events of 200 reviews`);
  });
});
