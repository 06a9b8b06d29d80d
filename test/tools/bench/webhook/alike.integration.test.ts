import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { makeReview } from "../../../../tools/bench/handler/openHandler.ts";
import { controllerRuntime } from "../../../../tools/bench/peers/binaries.ts";
import type { RunningWebhook } from "../../../../tools/bench/webhook/Contender.ts";
import { askWebhook } from "../../../../tools/bench/webhook/load/LoadConnection.ts";
import { readAddition, readPatchedPod } from "../../../../tools/bench/webhook/PatchedPod.ts";
import {
  controllerRuntimeContender,
  PeerCertificate,
} from "../../../../tools/bench/webhook/peerContenders.ts";
import { buildResponse } from "../../../../webhook/admission/admissionReview.ts";
import { planInjection } from "../../../../lib/inject/planInjection.ts";
import { lineProgress, prepareBinaries } from "../../../../testkit/api/control-plane/binaries.ts";
import { kubeconfigText } from "../../../../testkit/api/kubeconfigText.ts";
import { injectionContext } from "../../../../testkit/fixtures/injectionContext.ts";

const folder = await prepareBinaries(process.env, lineProgress(console.log), controllerRuntime);

const skip = folder === undefined && "install Go 1.26 to build the webhook on controller-runtime";

const reviews = [2, 10, 100].map((size) => String(makeReview(size * 1000)));

/** The review's pod after our webhook's patch. */
function ownPod(review: string): ReturnType<typeof readPatchedPod> {
  const { object, uid } = (JSON.parse(review) as { request: { object: unknown; uid: string } }).request;
  const response = buildResponse(uid, planInjection(object, injectionContext()));
  return readPatchedPod(review, JSON.stringify({ response }));
}

for (const patch of ["compared", "direct"] as const)
  describe(`the webhook on controller-runtime that the benchmark measures (patch ${patch})`, { skip }, () => {
    let directory: string;
    let running: RunningWebhook;

    before(async () => {
      if (folder === undefined) return;
      directory = await mkdtemp(join(tmpdir(), "alike-"));
      // It makes no call to the API server.
      const kubeconfig = join(directory, "kubeconfig");
      const certificate = await PeerCertificate.issue(directory);
      await writeFile(
        kubeconfig,
        kubeconfigText({ url: "https://127.0.0.1:1", ca: certificate.ca, token: "-" }),
      );
      const [review = ""] = reviews;
      const addition = readAddition(review, ownPod(review));
      running = await controllerRuntimeContender({
        folder,
        kubeconfig,
        certificate,
        addition,
        patch,
      }).start();
    });
    after(async () => {
      if (folder === undefined) return;
      await running?.program.stop();
      await rm(directory, { recursive: true, force: true });
    });

    for (const review of reviews)
      it(`makes the same pod as ours of a review of ${review.length} bytes`, async () => {
        const answer = await askWebhook(running.target, Buffer.from(review));
        const pod = readPatchedPod(review, answer);
        assert.deepEqual(pod, ownPod(review));
        assert.ok(JSON.stringify(pod).includes('"name":"peer-agent"'));
      });
  });
