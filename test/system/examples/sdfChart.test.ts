import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { it } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import { labels as ownLabels } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import type { InjectionDecision } from "../../../lib/inject/InjectionDecision.ts";
import { parseInjectionSettings } from "../../../lib/inject/injectionSettings.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { listingOf } from "./listingOf.ts";
import { podOf } from "../../../testkit/cluster/workloads.ts";

type Labels = Readonly<Record<string, string>>;

interface Beside {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: Labels };
  readonly spec?: { readonly selector: Labels; readonly ports: readonly { readonly name: string }[] };
}

interface ChartPod {
  /** The chart's default labels, in a release called example. */
  readonly labels: Labels;
  readonly containers: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

const exporter = { "stellar-core-prometheus-exporter": { metrics: 9_473 } };

/**
 * Pods of SDF's charts core 0.13.0, horizon 0.9.0 and soroban-rpc 0.6.2, rendered with Helm 4.3. Each chart adds the
 * labels in its value KEY.labels.
 */
const chartPods: Readonly<Record<string, ChartPod>> = {
  core: {
    labels: { app: "example-core", release: "example", horizon_network: "testnet" },
    containers: { core: { core: 11_626, "core-peer": 11_625 }, ...exporter },
  },
  ingest: {
    labels: { app: "example-horizon-ingest", release: "example", horizon_network: "testnet" },
    containers: { horizon: { horizon: 8_000, metrics: 6_000, core: 11_626 }, ...exporter },
  },
  sorobanRpc: {
    labels: { app: "example-soroban-rpc", release: "example" },
    containers: { "soroban-rpc": { "soroban-rpc": 8_000, "admin-port": 6_061 } },
  },
};

interface Example {
  /** The values in its first comment. */
  readonly values: Readonly<Record<string, { readonly labels: Labels }>>;
  readonly objects: readonly Beside[];
  readonly text: string;
}

async function readExample(name: string): Promise<Example> {
  const text = await readFile(new URL(`../../../examples/${name}.yaml`, import.meta.url), "utf8");
  const comment = text.slice(0, text.indexOf("apiVersion")).split("\n");
  const lines = comment.filter((line) => line.startsWith("#   ")).map((line) => line.slice(4));
  const objects = parseAllDocuments(text).map((document) => document.toJS() as Beside);
  return { values: parse(lines.join("\n")) as Example["values"], objects, text };
}

function labelsWith(values: Example["values"], key: string): Labels {
  return { ...chartPods[key]?.labels, ...values[key]?.labels };
}

function decide(pod: unknown, namespace: Beside | undefined): InjectionDecision {
  const { settings } = parseInjectionSettings({ AGENT_IMAGE: "registry.example/agent:1" }, "1.0.0");
  const { name = "", labels = {} } = namespace?.metadata ?? {};
  return planInjection(pod, { settings, server: { minor: 37 }, namespace: { name, labels } });
}

function inject({ objects, values }: Example, key: string): InjectionDecision {
  const containers = Object.entries(chartPods[key]?.containers ?? {}).map(([name, ports]) => ({
    name,
    ports: Object.entries(ports).map(([port, containerPort]) => ({ name: port, containerPort })),
  }));
  const metadata = { name: "example-0", labels: labelsWith(values, key) };
  return decide({ metadata, spec: { containers } }, objects[0]);
}

it("SDF's chart, used as it is with the values in the example's comment, is injected and listed", async () => {
  const example = await readExample("sdf-chart-beside");
  const decision = inject(example, "core");
  assert.equal(decision.action === "inject" && decision.mode, "container");
  const metadata = { namespace: "sdf-core", name: "example-0", labels: labelsWith(example.values, "core") };
  const { peers } = listingOf({ apiVersion: "v1", kind: "Pod", metadata });
  assert.deepEqual(
    peers.map(({ peerString }) => peerString),
    ["10.1.2.3:11625"],
  );
});

it("SDF's charts for Cores that are no validators are injected with the values in the example's comment", async () => {
  const example = await readExample("watchers");
  assert.deepEqual(Object.keys(example.values), Object.keys(chartPods));
  for (const key of Object.keys(chartPods)) {
    const decision = inject(example, key);
    assert.equal(decision.action === "inject" && decision.mode, "container", key);
    assert.equal(labelsWith(example.values, key)[ownLabels.nodeType], undefined);
  }
});

it("the operator's nodes that are no validators are injected once patched as their comments say, and may not lead", async () => {
  const { objects, text } = await readExample("watchers");
  const patches = [...text.matchAll(/kubectl patch deployment (\S+) .*-p '(.*)'/g)];
  const nodes = objects.filter(({ kind }) => kind === "StellarNode");
  assert.deepEqual(
    patches.map(([, name]) => name),
    nodes.map(({ metadata }) => metadata.name),
  );
  for (const [index, [, , patch = ""]] of patches.entries()) {
    const { spec } = JSON.parse(patch) as { spec: { template: { metadata: { labels: Labels } } } };
    const pod = podOf(nodes[index] as KubeObject);
    const labels = { ...pod.metadata.labels, ...spec.template.metadata.labels };
    const decision = decide({ ...pod, metadata: { ...pod.metadata, labels } }, objects[0]);
    assert.match(JSON.stringify(decision), /"name":"CANDIDATE","value":"auto"/);
  }
});
