import assert from "node:assert/strict";
import { it } from "node:test";
import * as fc from "fast-check";
import { buildResponse, readAdmissionReview } from "../../../webhook/admission/admissionReview.ts";
import { decideRequest } from "../../../webhook/admission/ReviewHandler.ts";
import { mutatedJson } from "../../soak/fuzz/fuzz.ts";
import { arbitraryPods } from "../../lib/inject/arbitraryPods.ts";
import { goldenCases } from "../../lib/inject/goldenCases.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { patchPod } from "../../lib/inject/patchPod.ts";
import { admissionReview } from "./admissionReview.ts";

/** `npm run test:long -- fuzz` draws 100,000. */
const runs = Number(process.env["FUZZ"] ?? 3_000);

const real = goldenCases().map(({ pod }) => admissionReview({ object: pod }));

const drawn = arbitraryPods.map((object) => admissionReview({ object }));

const context = injectionContext();

/** Handles this body as the server would, and throws if an invariant is violated. */
function answer(text: string): void {
  const result = readAdmissionReview(Buffer.from(text));
  if (!result.ok) return assert.notEqual(result.detail, "");
  const { request } = result;
  const decision = decideRequest(request, context);
  const response = buildResponse(request.uid, decision);
  assert.equal(response.uid, request.uid);
  assert.equal(JSON.parse(JSON.stringify(response)).uid, request.uid);
  if (decision.action !== "inject") {
    assert.equal(response.patch, undefined);
    assert.notEqual(decision.detail, "");
    return;
  }
  const patched = patchPod(request.object, decision);
  const again = decideRequest({ ...request, object: patched }, context);
  assert.equal(again.action === "skip" && again.reason, "already-injected");
}

it(`${runs} drawn and mutated reviews never make it crash, lose the uid or give a patch that does not fit`, () => {
  const texts = fc.oneof(
    mutatedJson(real).map((review) => JSON.stringify(review)),
    drawn.map((review) => JSON.stringify(review)),
    fc.json(),
  );
  fc.assert(fc.property(texts, answer), { numRuns: runs });
});
