import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { JsonValueCounter } from "../../../lib/runtime/JsonValueCounter.ts";

/** The expected count: commas and opening brackets. */
function parts(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  const values: readonly unknown[] = Object.values(value);
  return 1 + Math.max(0, values.length - 1) + values.reduce<number>((sum, one) => sum + parts(one), 0);
}

function values(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce<number>((sum, one: unknown) => sum + values(one), 1);
}

describe("JsonValueCounter", () => {
  it("counts commas and opening brackets outside strings, however the text is split", () => {
    const texts = fc.jsonValue().map((value) => ({ value, bytes: Buffer.from(JSON.stringify(value)) }));
    fc.assert(
      fc.property(texts, fc.integer({ min: 1, max: 9 }), ({ value, bytes }, step) => {
        const counter = new JsonValueCounter();
        for (let start = 0; start < bytes.length; start += step)
          counter.add(bytes.subarray(start, start + step));
        assert.equal(counter.count, parts(value));
        assert.ok(values(value) <= counter.count + 1, "no value is left out");
      }),
      { numRuns: 500 },
    );
  });

  it("ignores quotes, brackets and commas in strings", () => {
    for (const text of ['"[,{\\",["', '{"a,[":"\\\\"}', '["\\\\\\"[",1]']) {
      const counter = new JsonValueCounter();
      counter.add(Buffer.from(text));
      assert.equal(counter.count, parts(JSON.parse(text)), text);
    }
  });
});
