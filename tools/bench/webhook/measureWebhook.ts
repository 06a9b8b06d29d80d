import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Figure } from "../../report/Figure.ts";
import { makeReview } from "../handler/openHandler.ts";
import type { Contender, RunningWebhook } from "./Contender.ts";
import { askWebhook } from "./load/LoadConnection.ts";
import { type ContenderRound, type LoadPlan, measureRound } from "./measureRound.ts";
import { openWebhookPlane } from "./openWebhookPlane.ts";
import { ownContender } from "./ownContender.ts";
import { type PatchedPod, readAddition, readPatchedPod } from "./PatchedPod.ts";
import {
  bareNodeContender,
  controllerRuntimeContender,
  PeerCertificate,
  peprContender,
} from "./peerContenders.ts";
import { webhookFigures } from "./webhookFigures.ts";

const namespace = "stellar-system";

const sizes = [2, 10, 100];

const allLoads = sizes.flatMap((size) => [1, 8, 64].map((connections) => ({ size, connections })));

const usualLoads = [{ size: 2, connections: 1 }, ...sizes.map((size) => ({ size, connections: 8 }))];

export interface WebhookBenchSettings {
  readonly rounds: number;
  /** The load duration for each number of connections and each size. */
  readonly loadSeconds: number;
  /** Measures every number of connections with every size. */
  readonly all: boolean;
}

/** Folders of the binaries and packages. */
export interface WebhookBenchPlaces {
  readonly controlPlane: string;
  readonly controllerRuntime: string;
  readonly pepr: string;
}

/** Compares the webhook with pepr and a controller-runtime webhook, sending each the same reviews in turn. */
export async function measureWebhook(
  settings: WebhookBenchSettings,
  places: WebhookBenchPlaces,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const directory = await mkdtemp(join(tmpdir(), "bench-"));
  const plane = await openWebhookPlane(places.controlPlane, namespace);
  const reviews = new Map(sizes.map((size) => [size, makeReview(size * 1000)]));
  const plan = { loads: settings.all ? allLoads : usualLoads, reviews, seconds: settings.loadSeconds };
  const rounds = new Map<string, ContenderRound[]>();
  try {
    const own = ownContender(plane, namespace, directory);
    const wanted = await using([own], async ([running]) => patchAll(running, plan));
    const [[size, pod] = []] = [...wanted];
    if (size === undefined || pod === undefined) throw new Error("there are no reviews");
    const addition = readAddition(String(reviews.get(size)), pod);
    const certificate = await PeerCertificate.issue(directory);
    const options = { kubeconfig: plane.kubeconfig, certificate, addition };
    const contenders = [
      own,
      controllerRuntimeContender({ ...options, folder: places.controllerRuntime, patch: "compared" }),
      controllerRuntimeContender({ ...options, folder: places.controllerRuntime, patch: "direct" }),
      peprContender({ ...options, folder: places.pepr }),
      bareNodeContender(options),
    ];
    for (let round = 1; round <= settings.rounds; round += 1) {
      say(`round ${round} of ${settings.rounds}`);
      const measured = await using(contenders, async (running) => {
        for (const webhook of running)
          assert.deepEqual(await patchAll(webhook, plan), wanted, "webhooks patch differently");
        return measureRound(running, plan, directory, round);
      });
      for (const [index, { name }] of contenders.entries())
        rounds.set(name, [...(rounds.get(name) ?? []), ...measured.slice(index, index + 1)]);
    }
  } finally {
    await plane.close();
    await rm(directory, { recursive: true, force: true });
  }
  return webhookFigures(rounds);
}

async function patchAll(
  webhook: RunningWebhook | undefined,
  { reviews }: LoadPlan,
): Promise<Map<number, PatchedPod>> {
  if (!webhook) throw new Error("no webhook runs");
  const pods = new Map<number, PatchedPod>();
  for (const [size, review] of reviews)
    pods.set(size, readPatchedPod(String(review), await askWebhook(webhook.target, review)));
  return pods;
}

/** Starts the contenders one at a time, runs `work`, and stops them all. */
async function using<T>(
  contenders: readonly Contender[],
  work: (running: readonly RunningWebhook[]) => Promise<T>,
): Promise<T> {
  const running: RunningWebhook[] = [];
  try {
    for (const contender of contenders) running.push(await contender.start());
    return await work(running);
  } finally {
    for (const { program } of running) await program.stop();
  }
}
