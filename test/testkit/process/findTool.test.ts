import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { findTool } from "../../../testkit/process/findTool.ts";

it("finds a program in PATH under any of its names, and passes over a file that can't be run", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "tools-"));
  t.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "chromium"), "", { mode: 0o644 });
  await writeFile(join(folder, "google-chrome"), "", { mode: 0o755 });
  assert.deepEqual(findTool("chromium", { PATH: folder }), {
    path: join(folder, "google-chrome"),
    skip: false,
  });
});

it("takes the program that a variable names, and refuses a wrong one", () => {
  assert.equal(findTool("chromium", { CHROMIUM: process.execPath }).path, process.execPath);
  assert.throws(() => findTool("chromium", { CHROMIUM: tmpdir() }), /CHROMIUM is .*not a program/);
});

it("says how to install a missing program, which is a failure with CI=true", () => {
  assert.match(String(findTool("promtool", {}).skip), /no promtool in PATH: run \.ci\/tools/);
  assert.throws(() => findTool("promtool", { CI: "true" }), /CI=true.*\.ci\/tools/);
});
