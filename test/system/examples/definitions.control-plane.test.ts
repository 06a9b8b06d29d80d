import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { chartDefinition, definitionIn, generatedDefinition } from "./definitions.ts";
import { readExamples } from "./readExamples.ts";

const control = await useControlPlane(import.meta.url);
const nodes = (await readExamples()).flatMap(({ objects }) =>
  objects.flatMap(({ object }) =>
    object.kind === "StellarNode" ? [object as KubeObject & { spec: object }] : [],
  ),
);

describe("the StellarNodes of the examples", { skip: control.skip }, () => {
  const groups = {
    chart: `chart.${control.prefix}.example`,
    generated: `generated.${control.prefix}.example`,
  };
  let namespace = "";

  /** Validates as kubectl does; `unknown` selects whether unknown fields are rejected or dropped. */
  const create = async (
    group: keyof typeof groups,
    unknown: "strict" | "warn",
    more: object = {},
  ): Promise<string> => {
    const items = nodes.map(({ metadata: { name, labels }, kind, spec }) => ({
      apiVersion: `${groups[group]}/v1alpha1`,
      kind,
      metadata: { generateName: `${name}-`, namespace, labels },
      spec: { ...spec, ...more },
    }));
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    return control.kubectl(["create", "--dry-run=server", `--validate=${unknown}`, "-f", "-"], list);
  };

  before(async () => {
    if (control.skip) return;
    namespace = await control.namespace("examples");
    const definitions = [
      definitionIn(groups.chart, chartDefinition),
      definitionIn(groups.generated, generatedDefinition),
    ];
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: definitions });
    await control.kubectl(["create", "-f", "-"], list);
    await eventually("both are served", patience, async () => {
      const served = await control.kubectl(["api-resources", "-o", "name"]);
      return Object.values(groups).every((group) => served.includes(group));
    });
  });
  after(async () => {
    if (control.skip) return;
    await control.kubectl([
      "delete",
      "crd",
      ...Object.values(groups).map((group) => `stellarnodes.${group}`),
    ]);
  });

  it("are accepted by the definition of the operator's chart", async () => {
    assert.ok(nodes.length >= 10, `only ${nodes.length}`);
    await create("chart", "warn");
  });

  it("lack only three fields of the generated definition, which the operator itself refuses on validators", async () => {
    const missing = await create("generated", "strict").then(
      () => "",
      (error: Error) => error.message,
    );
    const named = new Set(
      [...missing.matchAll(/(?:missing required field "|unknown field "spec\.)(\w+)"/g)].map(
        ([, name = ""]) => name,
      ),
    );
    assert.deepEqual([...named].toSorted(), ["maxUnavailable", "minAvailable", "topologySpreadConstraints"]);
    await create("generated", "strict", {
      minAvailable: 0,
      maxUnavailable: 1,
      topologySpreadConstraints: [],
    });
  });
});
