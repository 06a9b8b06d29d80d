import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Memo } from "../../../lib/memo/Memo.ts";

describe("a memo", () => {
  for (const [kind, one, other] of [
    ["object", {}, {}],
    ["string", "one", "other"],
  ] as const)
    it(`computes once for each ${kind}, and again when an input is replaced`, () => {
      const memo = new Memo<number>();
      const input = {};
      let calls = 0;
      const count = () => ++calls;
      const results = [
        memo.get(one, [input], count),
        memo.get(other, [input], count),
        memo.get(one, [input], count),
        memo.get(one, [{}], count),
        memo.get(other, [input, input], count),
      ];
      assert.deepEqual(results, [1, 2, 1, 3, 4]);
    });

  it("remembers a result that is undefined", () => {
    const memo = new Memo<undefined>();
    memo.get("key", [], () => undefined);
    assert.equal(
      memo.get("key", [], () => assert.fail("computed again")),
      undefined,
    );
  });
});
