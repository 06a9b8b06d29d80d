import assert from "node:assert/strict";
import { it } from "node:test";
import { paint } from "../../../cli/terminal/colors.ts";
import { runCommandLine } from "../../../cli/runCommandLine.ts";
import { VisibleTerminal } from "../../../cli/terminal/VisibleTerminal.ts";
import { RecordedTerminal } from "../../../testkit/programs/RecordedTerminal.ts";

it("a finding's severity has a mark and a color, and the text of others has none", () => {
  assert.equal(paint("problem list-missing: a"), "\u001b[31m✗ problem\u001b[0m list-missing: a");
  assert.equal(paint("no problems found\n"), "\u001b[32m✓ no problems found\u001b[0m\n");
  assert.equal(paint("  a problem list-missing: b"), "  a problem list-missing: b");
});

it("colors are for terminals, and NO_COLOR and TERM=dumb end them", () => {
  const show = (interactive: boolean, environment: Readonly<Record<string, string>> = {}): string => {
    const terminal = new RecordedTerminal("", environment);
    terminal.interactive = interactive;
    new VisibleTerminal(terminal).stdout("note list-missing: a");
    return terminal.output;
  };
  assert.ok(show(true).startsWith("\u001b"));
  for (const plain of [show(false), show(true, { NO_COLOR: "1" }), show(true, { TERM: "dumb" })])
    assert.equal(plain, "note list-missing: a");
});

it("help of a command is the same both ways", async () => {
  const outputs = [
    ["help", "status"],
    ["status", "--help"],
  ].map(async (args) => {
    const terminal = new RecordedTerminal();
    assert.equal(await runCommandLine(args, terminal), 0);
    return terminal.output;
  });
  const [one, other] = await Promise.all(outputs);
  assert.equal(one, other);
});
