import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { findStale } from "./findStale.ts";

it("a mutant is stale unless its file has its text exactly once", async (t) => {
  const root = await mkdtemp(join(tmpdir(), "stale-"));
  t.after(() => rm(root, { recursive: true }));
  await writeFile(join(root, "a.ts"), "once twice twice");
  const mutants = [
    { name: "moved", file: "b.ts", find: "once", replace: "" },
    { name: "fitting", file: "a.ts", find: "once", replace: "" },
    { name: "renamed", file: "a.ts", find: "never", replace: "" },
    { name: "ambiguous", file: "a.ts", find: "twice", replace: "" },
  ];
  assert.deepEqual(
    [...findStale(root, mutants)].map(([{ name }, reason]) => `${name}: ${reason}`),
    [
      "moved: b.ts does not exist",
      "renamed: a.ts has its text 0 times, not once",
      "ambiguous: a.ts has its text 2 times, not once",
    ],
  );
});
