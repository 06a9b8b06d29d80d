import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { findTool } from "../../../testkit/process/findTool.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";

const { path, skip } = findTool("actionlint");

const cwd = join(import.meta.dirname, "../../..");

// actionlint also runs these two where it finds them, so its verdict would differ between machines.
const actionlint = [path, "-shellcheck=", "-pyflakes="];

it("actionlint finds no fault in the workflows", { skip }, async () => {
  const files = globSync(".github/workflows/*.{yaml,yml}", { cwd });
  assert.ok(files.length > 0);
  assert.equal(await runCommand([...actionlint, ...files], { cwd }), "");
});

it("actionlint refuses a job that waits for an unknown job", { skip }, async () => {
  const stdin = "on: push\njobs:\n  a: { needs: b, runs-on: ubuntu-24.04, steps: [run: ls] }\n";
  await assert.rejects(
    runCommand([...actionlint, "-"], { cwd, stdin }),
    /needs job "b" which does not exist/,
  );
});
