import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before, describe, it } from "node:test";
import type { V1Container } from "@kubernetes/client-node";
import { prefix } from "../../../lib/contract/names.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { readResourceQuota } from "../../../lib/inject/resources/ResourceQuota.ts";
import { foldLimits } from "../../../lib/policy/foldLimits.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { cautionCases } from "../inject/cautionCases.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { patchPod } from "../inject/patchPod.ts";
import { portCases } from "../inject/portCases.ts";
import { readinessCases } from "../inject/readinessCases.ts";
import { comparablePod } from "./comparablePod.ts";
import { type CreatedPod, PolicyNamespaces } from "./PolicyNamespaces.ts";
import { podWith, spellings } from "./spellings.ts";

const control = await useControlPlane(import.meta.url, { since: 36 });

/** The agent's variables, amounts and image, each as NAME=VALUE. */
function factsOf({ pod }: CreatedPod): string[] {
  const agent: V1Container | undefined = pod.spec.containers.find(({ name }) => name === "peer-agent");
  if (!agent) return [];
  const amounts = (["requests", "limits"] as const).flatMap((side) =>
    Object.entries(agent.resources?.[side] ?? {}).map(([name, amount]) => `${side}.${name}=${amount}`),
  );
  return [
    ...(agent.env ?? []).map(({ name, value }) => `${name}=${value}`),
    ...amounts,
    `image=${agent.image}`,
  ];
}

/** The policy's own words in the Warning headers. */
function policyWarnings({ warnings }: CreatedPod): string[] {
  return [...warnings.matchAll(/with binding '[^']*': ((?:[^"\\]|\\.)*)"/g)].map(([, text = ""]) =>
    text.replaceAll('\\"', '"'),
  );
}

describe("what people type, on the real API server", { skip: control.skip }, () => {
  const namespaces = new PolicyNamespaces(control);
  const usual = injectionContext();
  const table = ["| name | typed | webhook | policy |", "| --- | --- | --- | --- |"];
  let [open, enabled] = ["", ""];

  before(async () => {
    open = await control.namespace("open");
    await namespaces.install(usual.settings);
    enabled = await namespaces.create("enabled", usual.settings);
  });
  after(async () => {
    await namespaces.uninstall();
    const file = process.env["SPELLINGS"];
    if (file) writeFileSync(file, `${table.join("\n")}\n`);
  });

  /** Creates the pod with the webhook's patch and through the policy. Fails unless the two pods are the same. */
  async function create(pod: unknown, namespace = enabled, context = usual) {
    const decision = planInjection(pod, context);
    const patched = await namespaces.post(open, patchPod(pod, decision));
    const created = await namespaces.post(namespace, pod);
    assert.deepEqual([patched.status, created.status], [201, 201], patched.text + created.text);
    assert.deepEqual(comparablePod(created.pod), comparablePod(patched.pod));
    return {
      webhook: { facts: factsOf(patched), warnings: decision.warnings },
      policy: { facts: factsOf(created), warnings: policyWarnings(created) },
    };
  }

  for (const { name, typed, result, warning } of spellings)
    it(`${name}: ${JSON.stringify(typed)} gives ${result}${warning ? ` and says "${warning}"` : ""}`, async () => {
      const cells = Object.values(await create(podWith({ name, typed }))).map(({ facts, warnings }) => {
        const field = result.replace(/=.*/, "=");
        const absent = warnings.length > 0 ? "no agent" : "disabled";
        const found = facts.length === 0 ? absent : facts.find((fact) => fact.startsWith(field));
        assert.equal(found, result);
        assert.equal(warnings.length, warning ? 1 : 0, warnings.join("\n"));
        for (const said of warnings)
          assert.ok(said.includes(prefix + name) && said.includes(warning ?? ""), said);
        return [found, ...warnings.map((said) => said.replaceAll(prefix, "…/"))].join(". Warning: ");
      });
      table.push(`| ${name} | \`${JSON.stringify(typed)}\` | ${cells.join(" | ")} |`);
    });

  for (const { title, pod, http, peer } of portCases)
    it(title, async () => {
      const { facts } = (await create({ ...pod, metadata: { ...pod.metadata, name: "ports" } })).policy;
      const ports = facts.filter((fact) => fact.startsWith("CORE_"));
      assert.deepEqual(ports, [`CORE_URL=http://127.0.0.1:${http}`, `CORE_PEER_PORT=${peer}`]);
    });

  for (const readiness of [false, true])
    it(`the same pods get the readiness probe if the setting is ${readiness}`, async () => {
      const context = injectionContext({ settings: { readiness, image: "agent:0.4.0" } });
      const namespace = await namespaces.create(`readiness-${readiness}`, context.settings);
      for (const [index, { pod, setting }] of readinessCases.entries())
        if (setting === readiness)
          await create({ ...pod, metadata: { ...pod.metadata, name: `ready-${index}` } }, namespace, context);
    });

  it("the standard ports that the operator declares don't override the installation's", async () => {
    const context = injectionContext({ settings: { coreHttpPort: 21_626, corePeerPort: 21_625 } });
    const ports = [
      { name: "http", containerPort: 11_626 },
      { name: "peer", containerPort: 11_625 },
    ];
    const { metadata } = podWith({ name: "reload", typed: "auto" });
    const pod = { metadata, spec: { containers: [{ name: "core", image: "core", ports }] } };
    const { policy } = await create(pod, await namespaces.create("ports", context.settings), context);
    assert.ok(
      policy.facts.includes("CORE_PEER_PORT=21625") &&
        policy.facts.includes("CORE_URL=http://127.0.0.1:21626"),
    );
  });

  for (const { title, pod, warning } of cautionCases)
    it(title, async () => {
      const { webhook, policy } = await create(pod);
      assert.deepEqual(policy.warnings, webhook.warnings);
      assert.equal(policy.warnings.length, warning ? 1 : 0);
    });

  const [burstable, guaranteed] = ["500m", "1"].map((cpu) => ({
    name: "core",
    image: "core",
    resources: { requests: { cpu, memory: "1Gi" }, limits: { cpu: "1", memory: "1Gi" } },
  }));
  for (const [index, [title, core, [cpuLimit, memoryLimit], annotated, expected, warnings]] of (
    [
      ["high limits are kept", burstable, ["200", "256Gi"], "", ["200", "256Gi"], 0],
      ["a Guaranteed pod keeps 8 CPUs and 64Gi", guaranteed, ["8", "64Gi"], "", ["8", "64Gi"], 0],
      [
        "a Guaranteed pod does not request 200 CPUs or 256Gi",
        guaranteed,
        ["200", "256Gi"],
        "",
        ["100m", "128Mi"],
        2,
      ],
      ["nor an annotated 256Gi", guaranteed, ["1", "512Mi"], "256Gi", ["1", "512Mi"], 1],
    ] as const
  ).entries())
    it(title, async () => {
      const context = injectionContext({
        settings: { resources: { ...usual.settings.resources, cpuLimit, memoryLimit } },
      });
      const { metadata } = podWith(
        annotated ? { name: "agent-memory-limit", typed: annotated } : { name: "reload", typed: "auto" },
      );
      const namespace = await namespaces.create(`high-${index}`, context.settings);
      const { webhook, policy } = await create(
        { metadata, spec: { containers: [core] } },
        namespace,
        context,
      );
      assert.deepEqual(
        policy.facts.filter((fact) => fact.startsWith("limits.")),
        [`limits.cpu=${expected[0]}`, `limits.memory=${expected[1]}`],
      );
      assert.equal(webhook.warnings.length, warnings);
      assert.deepEqual(policy.warnings, webhook.warnings);
    });

  const limited = { name: "core", image: "core", resources: { limits: { "ephemeral-storage": "4Gi" } } };
  const storageOf = async (containers: object[], ...where: [string?, typeof usual?]) => {
    const { metadata } = podWith({ name: "reload", typed: "auto" });
    const { facts } = (await create({ metadata, spec: { containers } }, ...where)).policy;
    assert.ok(facts.length > 0, "the pod has no agent");
    return facts.filter((fact) => fact.includes("ephemeral-storage"));
  };

  it("the agent limits its ephemeral storage if all other containers do", async () => {
    assert.deepEqual(await storageOf([limited]), [
      "requests.ephemeral-storage=32Mi",
      "limits.ephemeral-storage=128Mi",
    ]);
    assert.deepEqual(await storageOf([limited, { name: "exporter", image: "exporter" }]), []);
  });

  it("a storage limit below the default request lowers the request", async () => {
    const context = injectionContext({
      settings: { resources: { ...usual.settings.resources, storageLimit: "20Mi" } },
    });
    const storage = await storageOf([limited], await namespaces.create("small", context.settings), context);
    assert.deepEqual(storage, ["requests.ephemeral-storage=20Mi", "limits.ephemeral-storage=20Mi"]);
  });

  it("a quota without room for the agent's storage does not cost the pod its agent", async () => {
    const limits = {
      ranges: [],
      quotas: [readResourceQuota({ spec: { hard: { "limits.ephemeral-storage": "4Gi" } } })],
    };
    const labels = { [`${prefix}injection`]: "enabled", "test-run": control.prefix };
    const namespace = await control.namespace("full", labels);
    await namespaces.addParameter(
      namespace,
      usual.settings,
      foldLimits(namespace, limits, usual.settings, 37),
    );
    assert.deepEqual(await storageOf([limited], namespace, injectionContext({ limits })), []);
  });
});
