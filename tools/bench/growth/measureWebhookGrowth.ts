import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labels } from "../../../lib/contract/names.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import type { Plane } from "../../../testkit/cluster/planes.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { makeReview } from "../handler/openHandler.ts";
import type { Memory } from "../measure/proc.ts";
import { openWebhookPlane } from "../webhook/openWebhookPlane.ts";
import { ownContender } from "../webhook/ownContender.ts";
import { type LoadResult, runLoad } from "../webhook/runLoad.ts";

export interface GrowthSettings {
  /** Numbers of validators. */
  readonly lists: readonly number[];
  /** How long the webhook is under load. */
  readonly loadSeconds: number;
}

export interface WebhookGrowth {
  readonly validators: number;
  readonly load: LoadResult;
  readonly memory: Memory;
}

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

const system = "stellar-system";

const name = "stellar-peers";

/** Measures the webhook on 10 KB reviews while its provisioner copies a growing list into a namespace. */
export async function measureWebhookGrowth(
  settings: GrowthSettings,
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly WebhookGrowth[]> {
  const directory = await mkdtemp(join(tmpdir(), "bench-"));
  const plane = await openWebhookPlane(controlPlane, system);
  const growth: WebhookGrowth[] = [];
  try {
    const metadata = { name: "validators", labels: { [labels.injection]: "enabled" } };
    await plane.api.create<KubeObject>({ apiVersion: "v1", kind: "Namespace", metadata }, deadline());
    const { program, target } = await ownContender(plane, system, directory).start();
    try {
      const [ca, body] = [join(directory, "ca.crt"), join(directory, "review.json")];
      await writeFile(ca, target.ca);
      await writeFile(body, makeReview(10_000));
      for (const [index, validators] of settings.lists.entries()) {
        say(`the webhook with ${validators} validators`);
        await publish(plane, validators, `1.${index + 1}`);
        const { port, path } = target;
        // The first load also has to get the code compiled.
        const warm = index === 0 ? 5 : 1;
        const load = await runLoad({
          port,
          path,
          ca,
          body,
          connections: 8,
          warm,
          seconds: settings.loadSeconds,
        });
        growth.push({ validators, load, memory: await program.memory() });
      }
    } finally {
      await program.stop();
    }
  } finally {
    await plane.close();
    await rm(directory, { recursive: true, force: true });
  }
  return growth;
}

/** Publishes the list and waits for its copy to update. */
async function publish({ api }: Plane, validators: number, revision: string): Promise<void> {
  const peers = Array.from({ length: validators }, (_, index) => makeValidator(index + 1));
  const { data, metadata } = makeStored(peers, revision);
  const reference = { apiVersion: "v1", kind: "ConfigMap", namespace: system, name };
  const body = { data, metadata: { annotations: metadata.annotations } };
  // The provisioner creates the list's ConfigMap once it is elected.
  await eventually("there is a list", 30_000, async () => {
    await api.patch(reference, { type: "merge", body }, deadline());
    return true;
  });
  await eventually("the copy follows", 60_000, async () => {
    const copy = await api.get<ConfigMap>({ ...reference, namespace: "validators" }, deadline());
    return copy.data?.["revision"] === revision;
  });
}

function deadline(): { readonly signal: AbortSignal } {
  return { signal: AbortSignal.timeout(30_000) };
}
