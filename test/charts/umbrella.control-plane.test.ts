import assert from "node:assert/strict";
import { cp, mkdtemp, mkdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { parseAllDocuments } from "yaml";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { renderChart } from "./renderChart.ts";

const control = await useControlPlane(import.meta.url);
const chart = fileURLToPath(new URL("../../charts/stellar-peer-discovery", import.meta.url));
const name = "stellar-peer-discovery";

const parent = `apiVersion: v2
name: validators
version: 1.0.0
dependencies:
  - name: ${name}
    version: "*"
    condition: ${name}.enabled
`;

describe("the chart as part of another", { skip: control.skip }, () => {
  let directory = "";
  const render = async (...values: readonly string[]): Promise<readonly KubeObject[]> => {
    const set = values.flatMap((value) => ["--set", value]);
    const text = await control.helm(["template", "validators", directory, "-n", "stellar-system", ...set]);
    return parseAllDocuments(text).flatMap((document) => (document.toJS() as KubeObject | null) ?? []);
  };

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "umbrella-"));
    await mkdir(join(directory, "charts"));
    await writeFile(join(directory, "Chart.yaml"), parent);
    await cp(chart, join(directory, "charts", name), { recursive: true });
  });
  after(() => rm(directory, { recursive: true, force: true }));

  it("takes registry and pull secrets from those of all charts, whatever else stands there", async () => {
    const objects = await render(
      "global.imageRegistry=mirror.example:5000",
      "global.imagePullSecrets={shared,team.secret}",
      "global.storageClass=fast",
      `${name}.image.registry=registry.example`,
      `${name}.imagePullSecrets[0].name=own`,
    );
    const text = JSON.stringify(objects.find(({ kind }) => kind === "Deployment"));
    assert.match(text, /mirror\.example:5000\/stellar-peer-discovery\/webhook:/);
    assert.match(text, /mirror\.example:5000\/stellar-peer-discovery\/agent:/);
    assert.doesNotMatch(text, /registry\.example/);
    assert.match(
      text,
      /"imagePullSecrets":\[\{"name":"shared"\},\{"name":"team\.secret"\},\{"name":"own"\}\]/,
    );
  });

  it("is left out where its condition says so", async () => {
    assert.deepEqual(await render(`${name}.enabled=false`), []);
  });

  it("is put where namespaceOverride says, all of it", async () => {
    const { objects } = await renderChart(control, {
      namespace: "default",
      values: ["namespaceOverride=elsewhere"],
    });
    for (const { kind, metadata } of objects)
      assert.ok(
        metadata.namespace === undefined || metadata.namespace === "elsewhere",
        `${kind} ${metadata.name}`,
      );
    const text = JSON.stringify(
      objects.filter(({ metadata }) => !metadata.name?.startsWith("stellar-peers-lease-watch")),
    );
    assert.doesNotMatch(text, /"namespace":"default"|system:serviceaccount:default:/);
  });
});

describe("the chart without a registry", { skip: control.skip }, () => {
  it("is not installed, and says which values to give", async () => {
    const rendered = control.helm(["template", name, chart, "-n", "stellar-system"]);
    await assert.rejects(
      rendered,
      /set global\.imageRegistry, or image\.registry and agent\.image\.registry/,
    );
  });

  it("is clean to helm lint --strict all the same", async () => {
    await control.helm(["lint", "--strict", chart]);
  });
});
