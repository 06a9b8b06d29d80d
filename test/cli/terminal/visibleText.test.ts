import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { visibleLine, visibleText } from "../../../cli/terminal/visibleText.ts";

const unseen = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/u;
const anyText = fc.string({ unit: "binary", maxLength: 40 });

describe("text from elsewhere", () => {
  it("shows what a terminal would act on", () => {
    const attacks = new Map([
      ["\u001b]0;title\u0007", "\\u001b]0;title\\u0007"],
      ["\u001b[2Jgone", "\\u001b[2Jgone"],
      ["\u009b31mred", "\\u009b31mred"],
      ["all\r\nis well", "all\\u000d\\u000ais well"],
      ["abc\u202etxt.exe", "abc\\u202etxt.exe"],
      ["\u2066a\u2069\u200f\u061c", "\\u2066a\\u2069\\u200f\\u061c"],
      ["a\u200bb\ufeff\u00ad", "a\\u200bb\\ufeff\\u00ad"],
      ["\u{e0041}", "\\udb40\\udc41"],
      ["\ud800", "\\ud800"],
      ["\u2028\u2029\u007f", "\\u2028\\u2029\\u007f"],
      ["Käthe 東京 שלום 🚀", "Käthe 東京 שלום 🚀"],
    ]);
    for (const [text, shown] of attacks) assert.equal(visibleLine(text), shown);
  });

  it("is a part of one line, whatever it is, and stays so", () => {
    fc.assert(
      fc.property(anyText, (text) => {
        const shown = visibleLine(text);
        assert.doesNotMatch(shown, unseen);
        assert.equal(visibleLine(shown), shown);
        assert.doesNotMatch(visibleText(text).replaceAll(/[\n\t]/g, ""), unseen);
      }),
    );
  });

  it("is the same text for a JSON parser", () => {
    fc.assert(
      fc.property(fc.dictionary(anyText, anyText), (data) => {
        assert.deepEqual(JSON.parse(visibleText(JSON.stringify(data, null, 2))), { ...data });
      }),
    );
  });
});
