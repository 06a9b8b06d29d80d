import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import * as fc from "fast-check";
import { annotations } from "../../../lib/contract/names.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { arbitraryPods } from "../inject/arbitraryPods.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { patchPod } from "../inject/patchPod.ts";
import { comparablePod } from "./comparablePod.ts";
import { PolicyNamespaces } from "./PolicyNamespaces.ts";

const control = await useControlPlane(import.meta.url, { since: 36 });
const runs = Number(process.env["PODS"] ?? 300);

interface DrawnPod {
  readonly metadata?: { readonly labels?: object | null } | null;
  readonly spec: {
    readonly containers: readonly { readonly name: string; readonly ports?: readonly unknown[] | null }[];
  };
}

/** Boundary values for annotations. */
const edges = [
  ..."0 1 1023 1024 011626 11625 11626 11627 65535 65536 99999999999999999999 -1".split(" "),
  ..."10m 0.5 .5 5. 1e3 1E3 1e-3 0m 64Mi 100Mi 1Gi 1ki auto Auto off info verbose / /a?b=c /a$b /ä".split(
    " ",
  ),
  "",
  " ",
  "11626\n",
  "'",
  String.raw`\d`,
  `/${"a".repeat(1023)}`,
  `/${"a".repeat(1024)}`,
  ..."image UPPER/image a/b:c a/b: a@sha256:0".split(" "),
  `a@sha256:${"0".repeat(64)}`,
  "a".repeat(400),
  "a".repeat(401),
];

const quantity = fc.constantFrom("20m", "0.5", "64Mi", "128Mi", "1Gi");

const drawnAnnotations = fc.oneof(
  fc.dictionary(fc.constantFrom(...Object.values(annotations), "else/else"), fc.constantFrom(...edges), {
    maxKeys: 2,
  }),
  fc.dictionary(
    fc.constantFrom(
      annotations.agentCpuRequest,
      annotations.agentMemoryRequest,
      annotations.agentMemoryLimit,
    ),
    quantity,
  ),
);

/** Request and limit of one resource: absent, zero, equal in different notations, or different. */
const amounts = (low: string, high: string, same: string): fc.Arbitrary<readonly (string | undefined)[]> =>
  fc.constantFrom([], [low], [undefined, high], ["0", "0"], [high, same], [high, same], [low, high]);

const resources = fc
  .tuple(amounts("10m", "500m", "0.5"), amounts("64Mi", "1Gi", "1024Mi"))
  .map(([[cpuRequest, cpuLimit], [memoryRequest, memoryLimit]]) => ({
    requests: { cpu: cpuRequest, memory: memoryRequest },
    limits: { cpu: cpuLimit, memory: memoryLimit },
  }));

/** Mostly validators that can get an agent. The policy does not handle pod-level resources. */
const drawnPods = fc
  .tuple(
    arbitraryPods,
    drawnAnnotations,
    fc.integer({ min: 0, max: 9 }),
    fc.array(resources, { minLength: 1 }),
  )
  .map(([drawn, given, chance, shares]) => {
    const { metadata, spec } = drawn as unknown as DrawnPod;
    const labels = chance > 1 ? { "stellar.org/node-type": "Validator" } : metadata?.labels;
    const containers = spec.containers.map((one, index) => ({
      ...one,
      ...(chance > 0 && one.name === "peer-agent" ? { name: "other" } : {}),
      ...(chance > 0 ? { resources: shares[index % shares.length], ports: one.ports?.slice(0, 1) } : {}),
    }));
    const marks = { name: "drawn", labels, annotations: given };
    const pod = { metadata: marks, spec: { ...spec, containers, resources: undefined } };
    return JSON.parse(JSON.stringify(pod)) as unknown;
  });

describe("the policy on the real API server", { skip: control.skip }, () => {
  const namespaces = new PolicyNamespaces(control);
  const context = injectionContext();
  let [open, enabled] = ["", ""];

  before(async () => {
    open = await control.namespace("open");
    await namespaces.install(context.settings);
    enabled = await namespaces.create("enabled", context.settings);
  });
  after(async () => namespaces.uninstall());

  /** Fails unless the policy and the webhook produce the same pod. Resolves with whether it got an agent. */
  async function compare(pod: unknown): Promise<boolean> {
    const decision = planInjection(pod, context);
    const wanted = await namespaces.post(open, patchPod(pod, decision));
    const created = await namespaces.post(enabled, pod);
    assert.equal(created.status, wanted.status, `${wanted.text}\n${created.text}`);
    if (created.status !== 201) return false;
    assert.deepEqual(comparablePod(created.pod), comparablePod(wanted.pod));
    return decision.action === "inject";
  }

  it(`makes of ${runs} drawn pods what the webhook makes`, async () => {
    let injected = 0;
    const property = fc.asyncProperty(drawnPods, async (pod) => {
      if (await compare(pod)) injected += 1;
    });
    await fc.assert(property, { numRuns: runs });
    assert.ok(injected > runs / 10, `only ${injected} of ${runs} were injected`);
  });

  it("injects into a pod of a hundred containers, each with all that is looked at", async () => {
    const resources = { requests: { cpu: "1", memory: "1Gi" }, limits: { cpu: "1000m", memory: "1024Mi" } };
    const containers = Array.from({ length: 100 }, (_, index) => ({
      name: `core-${index}`,
      image: "core",
      resources,
      ports: Array.from({ length: 20 }, (_, port) => ({ containerPort: 20_000 + index * 20 + port })),
    }));
    const given = Object.fromEntries(
      Array.from({ length: 500 }, (_, index) => [`note/${index}`, "a".repeat(400)]),
    );
    const metadata = { name: "large", labels: { "stellar.org/node-type": "Validator" }, annotations: given };
    assert.ok(await compare({ metadata, spec: { containers } }));
  });
});
