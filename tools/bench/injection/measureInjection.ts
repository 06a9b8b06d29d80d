import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labels, names } from "../../../lib/contract/names.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { startControlPlane } from "../../../testkit/api/control-plane/startControlPlane.ts";
import type { Pod } from "../../../testkit/cluster/Kubelet.ts";
import { type Plane, RealPlane } from "../../../testkit/cluster/planes.ts";
import { readWebhookImage } from "../../../testkit/programs/readLimits.ts";
import { prepareWebhook, WebhookReplica } from "../../../testkit/programs/WebhookReplica.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { Figure } from "../../report/Figure.ts";
import { Program } from "../measure/Program.ts";
import { summarize } from "../../report/summarize.ts";

/** The injection methods; each has a namespace with the same name. */
const ways = ["none", "webhook", "policy"] as const;

type Way = (typeof ways)[number];

/** Pods created per namespace and round. */
const pods = 200;

const options = { signal: new AbortController().signal };

/** Creates one validator pod (not a dry run) and returns the duration in milliseconds. */
async function createPod(api: KubeApi, way: Way, name: string): Promise<number> {
  const resources = { requests: { cpu: "1", memory: "1Gi" }, limits: { memory: "2Gi" } };
  const containers = [{ name: "core", image: "registry.example/core:1", resources }];
  const metadata = { namespace: way, name, labels: { [labels.nodeType]: "Validator" } };
  const began = performance.now();
  const created = await api.create<Pod>(
    { apiVersion: "v1", kind: "Pod", metadata, spec: { containers } },
    options,
  );
  const took = performance.now() - began;
  const hasAgent = created.spec.containers.some((container) => container.name === names.container);
  if (hasAgent !== (way !== "none")) throw new Error(`${way}/${name} has ${hasAgent ? "an" : "no"} agent`);
  return took;
}

async function createNamespace(api: KubeApi, way: Way): Promise<void> {
  const selected = way === "none" ? {} : { [labels.injection]: "enabled", way };
  const objects: readonly KubeObject[] = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: way, labels: selected } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace: way, name: "default" } },
  ];
  for (const object of objects) await api.create(object, options);
}

/** The webhook with the flags of its image, called by the API server. */
async function startWebhook(plane: Plane, namespace: string, directory: string): Promise<Program> {
  const fullname = "webhook";
  const { environment, port, probeUrl } = await prepareWebhook({ plane, namespace, directory, fullname });
  const image = await readWebhookImage();
  const args = [...image.flags, "dist/webhook.js"];
  const program = new Program(process.execPath, args, { ...image.environment, ...environment }, "dropped");
  await program.ready(`${probeUrl}/readyz`);
  await WebhookReplica.call(plane, fullname, port);
  return program;
}

function figuresOf(took: ReadonlyMap<Way, readonly (readonly number[])[]>): readonly Figure[] {
  const of = (way: Way, pick: "median" | "p99"): readonly number[] =>
    (took.get(way) ?? []).map((round) => summarize(round)[pick]);
  const bare = of("none", "median");
  const figure = { part: "injection", unit: "ms" } as const;
  return [
    ...ways.map((way) => ({ ...figure, what: "pod created, median", of: way, values: of(way, "median") })),
    ...ways.map((way) => ({ ...figure, what: "pod created, p99", of: way, values: of(way, "p99") })),
    ...(["webhook", "policy"] as const).map((way) => {
      const values = of(way, "median").map((median, round) => median - (bare[round] ?? 0));
      return { ...figure, what: "added to the median", of: way, values };
    }),
  ];
}

/**
 * Measures the latency that the webhook and the policy add to pod creation. One client alternates among three
 * namespaces on one API server, so that background load affects all three equally. Each value is one round.
 */
export async function measureInjection(
  { rounds }: { readonly rounds: number },
  binaries: string,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const directory = await mkdtemp(join(tmpdir(), "bench-injection-"));
  const { running, close } = await startControlPlane(binaries);
  const planes = (["webhook", "policy"] as const).map((injection) => {
    const values = [`fullnameOverride=${injection}`, `namespaceSelector.way=${injection}`];
    return { injection, plane: new RealPlane(running, { injection, values }) };
  });
  const api = planes[0]?.plane.api;
  let webhook: Program | undefined;
  try {
    if (!api) throw new Error("there is no API server");
    for (const { injection, plane } of planes) {
      await plane.installChart(`system-${injection}`);
      if (injection === "webhook") webhook = await startWebhook(plane, `system-${injection}`, directory);
    }
    for (const way of ways) {
      await createNamespace(api, way);
      let tries = 0;
      await eventually(`pods are as wanted with ${way}`, 60_000, async () => {
        tries += 1;
        return (await createPod(api, way, `first-${tries}`)) > 0;
      });
    }
    const took = new Map(ways.map((way) => [way, [] as number[][]]));
    // The first round warms all three up.
    for (let round = 0; round <= rounds; round += 1) {
      const now = new Map(ways.map((way) => [way, [] as number[]]));
      for (let pod = 0; pod < pods; pod += 1)
        for (const turn of ways.keys()) {
          const way = ways[(turn + pod) % ways.length] ?? "none";
          now.get(way)?.push(await createPod(api, way, `v-${round}-${pod}`));
        }
      const medians = [...now].map(([way, all]) => `${way} ${summarize(all).median.toFixed(1)} ms`);
      say(`round ${round} of ${rounds}: ${medians.join(", ")}`);
      if (round > 0) for (const [way, all] of now) took.get(way)?.push(all);
    }
    return figuresOf(took);
  } finally {
    await webhook?.stop("SIGTERM");
    for (const { plane } of planes) await plane.close();
    await close();
    await rm(directory, { recursive: true, force: true });
  }
}
