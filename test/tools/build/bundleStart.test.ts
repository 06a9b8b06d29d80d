import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { readLimits } from "../../../testkit/programs/readLimits.ts";

/** Prints which of Node's own modules are loaded when the process ends. */
const preload = `process.on("exit", () => require("node:fs").writeSync(1, JSON.stringify(process.moduleLoadList)));`;

const directory = await mkdtemp(join(tmpdir(), "start-"));

after(() => rm(directory, { recursive: true, force: true }));

/** Starts the program without settings, so it exits as soon as it is fully loaded. */
async function loadedBy(program: string): Promise<readonly string[]> {
  const file = join(directory, "preload.cjs");
  await writeFile(file, preload);
  const output = await new Promise<string>((resolve) =>
    execFile(process.execPath, ["--require", file, program], { env: {} }, (_error, stdout) =>
      resolve(stdout),
    ),
  );
  return JSON.parse(output.slice(output.lastIndexOf("\n") + 1)) as string[];
}

for (const name of ["agent", "webhook", "cli"])
  describe(`the start of ${name}.js`, () => {
    it("does not load undici, which takes 4 MB", async () => {
      const loaded = await loadedBy(`dist/${name}.js`);
      assert.deepEqual(
        loaded.filter((module) => module.includes("undici")),
        [],
      );
      assert.ok(loaded.includes("NativeModule fs"), "the list of loaded modules is readable");
    });

    it("reads text of one byte a character: any other would double it in memory", async () => {
      const text = await readFile(`dist/${name}.js`, "utf8");
      assert.ok(Buffer.from(text, "latin1").toString("latin1") === text);
    });
  });

for (const name of ["agent", "webhook"] as const)
  it(`the image of the ${name} does not size V8's thread pool by the node's processors`, async () => {
    assert.ok(!(await readLimits(name)).flags.includes("--v8-pool-size=0"));
  });
