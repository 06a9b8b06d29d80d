import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { skimStrings } from "../../../../lib/kube/http/skimObject.ts";

type Json = Readonly<Record<string, unknown>>;

/** Returns the value at a path in parsed JSON. */
function at(value: unknown, path: string): unknown {
  return path
    .split(".")
    .reduce<unknown>(
      (found, field) =>
        typeof found === "object" && found !== null && !Array.isArray(found) && Object.hasOwn(found, field)
          ? (found as Json)[field]
          : undefined,
      value,
    );
}

const paths = ["a", "a.b", "a.b.c", "c", "b.a"];
const keys = fc.constantFrom("a", "b", "c", 'd"{[,', "\\");
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 5 },
    fc.string({ unit: "binary", maxLength: 5 }),
    fc.constantFrom(1, true, null, '"a":"b"', "}],{"),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(keys, tie("value"), { maxKeys: 4 }),
  ),
}));

describe("strings skimmed from JSON", () => {
  it("are exactly those that a parser finds", () => {
    fc.assert(
      fc.property(value, fc.constantFrom(0, 2), (json, indent) => {
        const found = skimStrings(Buffer.from(JSON.stringify(json, null, indent) ?? "null"), paths);
        for (const path of paths) {
          const expected = at(json, path);
          assert.equal(found.get(path), typeof expected === "string" ? expected : undefined, path);
        }
      }),
      { numRuns: 2_000 },
    );
  });

  it("cause no error in invalid JSON", () => {
    for (const text of ["", "{", '{"a":"', '{"a":"b\\', "}}]]", '{"a"}', "\u0000\u0001"])
      assert.doesNotThrow(() => skimStrings(Buffer.from(text), paths));
  });
});
