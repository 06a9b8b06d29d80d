import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { readExamples } from "./readExamples.ts";

/**
 * The examples with the real operator: `STELLAR_OPERATOR=FOLDER npm run test:long -- operator`. FOLDER is a clone of Stellar-K8s in
 * which `cargo build --bin stellar-operator` was run, which takes ten minutes or more.
 */

const folder = process.env["STELLAR_OPERATOR"];
if (folder === undefined) throw new Error("STELLAR_OPERATOR names no clone of Stellar-K8s");

const control = await useControlPlane(import.meta.url, { alone: true });

interface StatefulSet extends KubeObject {
  readonly spec: { readonly template: { readonly metadata: object; readonly spec: { containers: unknown } } };
}

interface StellarNode extends KubeObject {
  readonly spec: { readonly nodeType: string };
}

const nodes = (await readExamples()).flatMap(({ objects }) =>
  objects.flatMap(({ object }) => (object.kind === "StellarNode" ? [object as StellarNode] : [])),
);

const nameOf = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;

async function list<T extends KubeObject>(kind: string): Promise<readonly T[]> {
  const text = await control.kubectl(["get", kind, "--all-namespaces", "-o", "json"]);
  return (JSON.parse(text) as { readonly items: readonly T[] }).items;
}

describe("the operator", { skip: control.skip, timeout: 120_000 }, () => {
  const ending = new AbortController();

  before(async () => {
    const chart = await control.helm(["template", "operator", join(folder, "charts/stellar-operator")]);
    const definitions = parseAllDocuments(chart)
      .map((document) => document.toJS() as KubeObject | null)
      .filter((object) => object?.kind === "CustomResourceDefinition");
    await control.kubectl(["delete", "crd", "stellarnodes.stellar.org"]);
    const create = async (objects: readonly unknown[]): Promise<string> =>
      control.kubectl(
        ["create", "-f", "-"],
        JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }),
      );
    await create(definitions);
    await control.kubectl(["wait", "--for=condition=Established", "crd/stellarnodes.stellar.org"]);
    const namespaces = new Set(["stellar-system", ...nodes.map(({ metadata }) => metadata.namespace)]);
    await create(
      [...namespaces].map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
    );
    await create(nodes);
    const program = spawn(
      join(folder, "target/debug/stellar-operator"),
      ["--offline", "run", "--namespace", "stellar-system", "--log-format", "pretty"],
      { env: { ...process.env, KUBECONFIG: control.kubeconfig }, stdio: "ignore", signal: ending.signal },
    );
    program.on("error", () => undefined);
  });
  after(() => ending.abort());

  it("runs each validator of the examples, and makes no Service for any", async () => {
    const validators = nodes.filter(({ spec }) => spec.nodeType === "Validator").map(nameOf);
    const made = await eventually("all StatefulSets", 60_000, async () => {
      const names = (await list("statefulsets")).map(nameOf);
      return names.length >= validators.length && names;
    });
    assert.deepEqual(made.toSorted(), validators.toSorted());
    assert.deepEqual((await list("services")).map(nameOf), ["default/kubernetes"]);
  });

  it("gives their pods the labels and containers that were recorded", async () => {
    const file = "../../lib/inject/golden/operator-validator-with-sidecar/pod.yaml";
    const recorded = parse(
      await readFile(new URL(file, import.meta.url), "utf8"),
    ) as StatefulSet["spec"]["template"];
    const found = (await list<StatefulSet>("statefulsets")).find((one) => nameOf(one) === "stellar/alpha");
    const { metadata, spec } = found?.spec.template ?? assert.fail("there is no stellar/alpha");
    assert.deepEqual({ generateName: "alpha-", ...metadata }, recorded.metadata);
    assert.deepEqual(spec.containers, recorded.spec.containers);
  });
});
