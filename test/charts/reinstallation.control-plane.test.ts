import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { labels } from "../../lib/contract/names.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { RealPlane } from "../../testkit/cluster/planes.ts";
import { WebhookReplica } from "../../testkit/programs/WebhookReplica.ts";
import { eventually, patience } from "../../testkit/time/eventually.ts";

const control = await useControlPlane(import.meta.url);
const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const chart = folder("../../charts/stellar-peer-discovery");

describe(
  "installed in the wrong namespace, uninstalled, and installed in the right one",
  { skip: control.skip },
  () => {
    const fullname = control.prefix;
    const own = { "test-run": fullname };
    let directory = "";
    let [wrong, right, validators] = ["", "", ""];
    let plane: RealPlane;
    let replica: WebhookReplica | undefined;
    const call = { signal: AbortSignal.timeout(240_000) };
    const values = `fullnameOverride=${fullname},namespaceSelector.test-run=${fullname},global.imageRegistry=registry.example`;

    const install = async (namespace: string): Promise<void> => {
      await control.helm(["install", fullname, chart, "-n", namespace, "--set", values]);
    };
    const start = async (namespace: string): Promise<void> => {
      const program = folder("../../dist/webhook.js");
      // Create the pod that the process represents: no controller runs here.
      const metadata = { namespace, name: `${fullname}-0`, labels: { [labels.webhook]: "true" } };
      const pod = {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: { nodeName: "node", containers: [{ name: "webhook", image: "webhook" }] },
      };
      await plane.api.create<KubeObject>(pod, call);
      replica = await WebhookReplica.start({ plane, namespace, program, directory, fullname });
    };
    const uninstall = async (namespace: string): Promise<void> => {
      await replica?.process.stop();
      replica = undefined;
      await control.helm(["uninstall", fullname, "-n", namespace, "--ignore-not-found"]);
      const pod = { apiVersion: "v1", kind: "Pod", namespace, name: `${fullname}-0` };
      await plane.api.delete(pod, { ...call, gracePeriodSeconds: 0 }).catch(() => undefined);
    };
    /** The owners of the list's copy and of the rights that are named after the namespace. */
    const owners = async (): Promise<readonly string[]> => {
      const label = labels.provisionedFor.replaceAll(".", "\\.");
      const of = async (...what: readonly string[]): Promise<string> =>
        control.kubectl(["get", ...what, "--ignore-not-found", "-o", `jsonpath={.metadata.labels.${label}}`]);
      return Promise.all([
        of("configmap", "stellar-peers", "-n", validators),
        of("rolebinding", `${fullname}-agent-events`, "-n", validators),
        of("clusterrolebinding", `${fullname}-agent:${validators}`),
      ]);
    };
    const owned = async (namespace: string): Promise<boolean> =>
      (await owners()).every((owner) => owner === namespace);

    before(async () => {
      if (control.skip) return;
      directory = await mkdtemp(join(tmpdir(), "reinstallation-"));
      wrong = await control.namespace("wrong");
      right = await control.namespace("right");
      validators = await control.namespace("validators", { ...own, [labels.injection]: "enabled" });
      plane = new RealPlane(control);
      const metadata = { namespace: validators, name: "v0", labels: { [labels.injected]: "true" } };
      const pod = {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: { nodeName: "node", containers: [{ name: "core", image: "core" }] },
      };
      await plane.api.create<KubeObject>(pod, call);
    });
    after(async () => {
      if (control.skip) return;
      await uninstall(right);
      const selector = `${labels.provisionedFor} in (${wrong},${right})`;
      await control.kubectl(["delete", "clusterrolebindings", "--ignore-not-found", "-l", selector]);
      await plane.close();
      await rm(directory, { recursive: true, force: true });
    });

    it("the chart ends up owning what the first installation provisioned", async (context) => {
      await context.test(
        "while the first is there, Helm refuses the second with the words of the upgrade page",
        async () => {
          await install(wrong);
          await start(wrong);
          await eventually("all is provisioned", patience, () => owned(wrong));
          await assert.rejects(install(right), (error: Error) => {
            assert.match(
              error.message,
              /exists and cannot be imported into the current release: invalid ownership metadata; annotation validation error: key "meta\.helm\.sh\/release-namespace" must equal ".*right": current value is ".*wrong"/,
            );
            return true;
          });
          await control.helm(["uninstall", fullname, "-n", right, "--ignore-not-found"]);
        },
      );

      await context.test(
        "once it is gone, nothing hinders the second, which takes over what the first left",
        async () => {
          await uninstall(wrong);
          assert.ok(await owned(wrong), "copy and rights were left");
          await install(right);
          await start(right);
          await eventually("all is the second's", patience, () => owned(right));
          assert.ok(
            replica?.process.lines.some(({ event }) => event === "provision.adopted"),
            "it is said",
          );
        },
      );
    });
  },
);
