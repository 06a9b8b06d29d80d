import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { renderChart } from "./renderChart.ts";

const control = await useControlPlane(import.meta.url);
const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));

describe("the chart, kept up to date by", { skip: control.skip }, () => {
  const release = control.prefix;
  const values = [`fullnameOverride=${release}`, "namespaceSelector.nobody=here"];
  const set = ["global.imageRegistry=registry.example", ...values].flatMap((value) => ["--set", value]);
  const ca = Buffer.from("-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n").toString("base64");
  let namespace = "";
  let manifest = "";

  /** Sets the caBundle as the webhook does, under its own field manager. */
  const trust = async (): Promise<void> => {
    const configuration = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: release },
      webhooks: [{ name: "inject.peer-discovery.stellar.org", clientConfig: { caBundle: ca } }],
    };
    const manager = ["--server-side", "--force-conflicts", "--field-manager=stellar-peer-discovery-ca"];
    await control.kubectl(["apply", ...manager, "-f", "-"], JSON.stringify(configuration));
  };
  const trusted = async (): Promise<boolean> => {
    const path = "jsonpath={.webhooks[0].clientConfig.caBundle}";
    return (await control.kubectl(["get", "mutatingwebhookconfiguration", release, "-o", path])) === ca;
  };
  const differences = async (...more: readonly string[]): Promise<string> =>
    control.kubectl(["diff", ...more, "-n", namespace, "-f", "-"], manifest);
  const serverSide = ["--server-side", "--force-conflicts", "--field-manager=tried"];
  let installed: Promise<void> | undefined;
  /** Installs the release once, for the tests that upgrade it. */
  const installWithHelm = (): Promise<void> =>
    (installed ??= control.helm(["install", release, chart, "-n", namespace, ...set]).then(trust));

  before(async () => {
    if (control.skip) return;
    namespace = await control.namespace("gitops");
    const { text } = await renderChart(control, { release, namespace, values });
    // Helm creates hooks only when it runs them.
    manifest = text
      .split(/^---$/m)
      .filter((document) => !document.includes("helm.sh/hook: test"))
      .join("---");
  });
  after(async () => {
    if (control.skip) return;
    await control.helm(["uninstall", release, "-n", namespace, "--ignore-not-found"]);
    await control.kubectl(["delete", "--ignore-not-found", "--wait=false", "-f", "-"], manifest);
  });

  it("helm upgrade, with --reuse-values and with --reset-then-reuse-values, has no difference afterwards", async () => {
    await installWithHelm();
    for (const reuse of ["--reuse-values", "--reset-then-reuse-values"]) {
      await control.helm(["upgrade", release, chart, "-n", namespace, reuse]);
      assert.equal(await differences(...serverSide), "", reuse);
      assert.ok(await trusted(), reuse);
    }
  });

  it("Flux, whose forced upgrade takes fields from others, has no difference afterwards", async () => {
    await installWithHelm();
    const edit = ["-n", namespace, "scale", "deployment", release, "--replicas=5"];
    await control.kubectl(edit);
    await control.helm([
      "upgrade",
      release,
      chart,
      "-n",
      namespace,
      ...set,
      "--server-side=true",
      "--force-conflicts",
    ]);
    assert.equal(await differences(...serverSide), "");
    assert.ok(await trusted());
  });

  it("Flux, whose forced upgrade replaces objects, has no difference afterwards but for the caBundle, which the webhook writes again", async () => {
    await installWithHelm();
    await control.kubectl(["-n", namespace, "scale", "deployment", release, "--replicas=5"]);
    await control.helm([
      "upgrade",
      release,
      chart,
      "-n",
      namespace,
      ...set,
      "--server-side=false",
      "--force-replace",
    ]);
    await trust();
    assert.equal(await differences(...serverSide), "");
    await control.helm(["uninstall", release, "-n", namespace]);
  });

  it("Argo CD, which applies on the server and heals what was edited, has no difference afterwards", async () => {
    const sync = async (): Promise<string> =>
      control.kubectl(
        [
          "apply",
          "--server-side",
          "--force-conflicts",
          "--field-manager=argocd-controller",
          "-n",
          namespace,
          "-f",
          "-",
        ],
        manifest,
      );
    await sync();
    await trust();
    await control.kubectl(["-n", namespace, "scale", "deployment", release, "--replicas=5"]);
    await assert.rejects(differences(...serverSide), "an edit shows");
    await sync();
    assert.equal(await differences(...serverSide), "");
    assert.ok(await trusted());
    await control.kubectl(["delete", "--wait=true", "--timeout=30s", "-f", "-"], manifest);
  });

  it("helm template and kubectl apply, on the client's side, has no difference afterwards", async () => {
    const apply = ["apply", "-n", namespace, "-f", "-"];
    await control.kubectl(apply, manifest);
    await trust();
    await control.kubectl(apply, manifest);
    assert.equal(await differences(), "");
    assert.ok(await trusted());
  });
});
