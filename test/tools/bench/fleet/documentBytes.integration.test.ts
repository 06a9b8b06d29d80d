import assert from "node:assert/strict";
import { it } from "node:test";
import { mostValidators, documentBytes } from "../../../../tools/bench/fleet/documentBytes.ts";

it("each validator adds about the same number of bytes to a list", () => {
  const each = (documentBytes(2_000) - documentBytes(1_000)) / 1_000;
  assert.ok(each > 150 && each < 250, `${each} bytes`);
});

it("the most that fit are those of whom one more would not", () => {
  const most = mostValidators(10_000);
  assert.ok(documentBytes(most) <= 10_000);
  assert.ok(documentBytes(most + 1) > 10_000);
});
