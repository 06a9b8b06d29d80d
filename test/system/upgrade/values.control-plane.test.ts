import assert from "node:assert/strict";
import { after, describe, it } from "node:test";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { currentBuild, releasedBuild } from "./releases.ts";

const control = await useControlPlane(import.meta.url);
const { chart, version } = await currentBuild();

const set = (values: readonly string[]): readonly string[] => values.flatMap((value) => ["--set", value]);

function imagesIn(manifests: string): readonly (string | undefined)[] {
  return [/ image: "?([^"\n]+)/.exec(manifests)?.[1], /AGENT_IMAGE\n\s+value: "(.*)"/.exec(manifests)?.[1]];
}

describe("values that were written for an earlier release", { skip: control.skip, timeout: 600_000 }, () => {
  const render = (...values: string[]): Promise<string> =>
    control.helm(["template", "a", chart, ...set(["global.imageRegistry=registry.example", ...values])]);

  after(async () => {
    await control.helm([
      "uninstall",
      control.prefix,
      "-n",
      `${control.prefix}-release`,
      "--ignore-not-found",
    ]);
  });

  for (const [former, current] of [
    ["webhook.certManager.enabled=true", "webhook.tls.source=cert-manager"],
    ["webhook.certManager.enabled=false", "webhook.tls.source=own"],
    ["agent.pollInterval=10m", "agent.pollInterval=30s"],
    [
      "webhook.certManager.enabled=true,webhook.certManager.duration=43800h",
      "webhook.tls.source=cert-manager,webhook.certManager.duration=28999h",
    ],
  ] as const)
    it(`${former} means ${current}`, async () => assert.equal(await render(former), await render(current)));

  it("webhook.certManager.enabled yields to a Secret", async () => {
    const secret =
      "webhook.tls.source=secret,webhook.tls.secret.name=a,webhook.tls.secret.caBundle=-----BEGIN CERTIFICATE-----";
    assert.equal(await render(secret, "webhook.certManager.enabled=true"), await render(secret));
  });

  it("a repository may include its registry", async () => {
    const values = ["image.repository=registry.example/a/webhook", "agent.image.repository=localhost/agent"];
    assert.deepEqual(imagesIn(await control.helm(["template", "a", chart, ...set(values)])), [
      `registry.example/a/webhook:${version}`,
      `localhost/agent:${version}`,
    ]);
  });

  it("a new installation still needs a registry", async () => {
    await assert.rejects(control.helm(["template", "a", chart]), /no registry is given/);
  });

  it("an upgrade that names no registry keeps that of each running image, or none", async () => {
    const release = [control.prefix, "-n", await control.namespace("release")];
    const own = [`fullnameOverride=${control.prefix}`, "namespaceSelector.nobody=here"];
    const first = await releasedBuild("0eaf7cd");
    await control.helm([
      "install",
      ...release,
      first.chart,
      ...set([...own, "agent.image.registry=registry.example/team"]),
    ]);
    await control.helm(["upgrade", ...release, chart, ...set(own)]);
    assert.deepEqual(imagesIn(await control.helm(["get", "manifest", ...release])), [
      `stellar-peer-discovery/webhook:${version}`,
      `registry.example/team/stellar-peer-discovery/agent:${version}`,
    ]);
  });
});
