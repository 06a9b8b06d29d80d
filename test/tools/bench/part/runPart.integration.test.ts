import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, it } from "node:test";
import { runPart } from "../../../../tools/bench/part/runPart.ts";

const scratch = await mkdtemp(join(tmpdir(), "part-"));
after(() => rm(scratch, { recursive: true, force: true }));

async function run(source: string, seconds?: number) {
  const program = join(scratch, "part.mjs");
  await writeFile(program, source);
  return runPart(program, [], seconds);
}

it("a part's figures are returned", async () => {
  const figures = [{ values: [1] }];
  assert.deepEqual(await run(`process.send(${JSON.stringify(figures)})`), { figures });
});

it("a part that crashes is a failure, and no exception", async () => {
  assert.deepEqual(await run("process.exit(1)"), { failure: "it ended with the error above" });
});

it("a part that hangs is stopped", async () => {
  assert.deepEqual(await run('process.send("prepared"); setInterval(() => {}, 1000)', 0.01), {
    failure: "it took more than 0.01 s; --timeout allows more",
  });
});
