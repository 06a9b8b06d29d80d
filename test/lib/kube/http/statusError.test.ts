import assert from "node:assert/strict";
import { it } from "node:test";
import { statusError } from "../../../../lib/kube/http/statusError.ts";

it("an error carries the causes of its Status as data", () => {
  const causes = [
    {
      reason: "NamespaceTerminating",
      message: "namespace a is being terminated",
      field: "metadata.namespace",
    },
  ];
  const status = { kind: "Status", message: "no", reason: "Forbidden", details: { causes }, code: 403 };
  assert.deepEqual(statusError(403, JSON.stringify(status)).causes, causes);
  assert.equal(
    statusError(403, JSON.stringify({ ...status, details: { causes: "none" } })).causes,
    undefined,
  );
});

it("a server may ask for a pause of a minute at most, whatever it says", () => {
  for (const [header, pause] of [
    ["7", 7_000],
    ["3600", 60_000],
    ["9".repeat(400), 60_000],
  ] as const)
    assert.equal(statusError(503, "", header).retryAfter, pause);
});
