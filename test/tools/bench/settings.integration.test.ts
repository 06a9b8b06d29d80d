import assert from "node:assert/strict";
import { it } from "node:test";
import { readSettings } from "../../../tools/bench/settings.ts";

it("a size that is no positive whole number is refused with its option's name", () => {
  assert.throws(() => readSettings({ fleets: "10,x" }), /--fleets takes whole numbers from 1, not "x"/);
});
