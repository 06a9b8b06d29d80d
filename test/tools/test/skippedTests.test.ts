import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it, run } from "node:test";
import { skippedTests } from "../../../tools/test/skippedTests.ts";

const suites = `import { describe, it } from "node:test";
describe("as a whole", { skip: "no server" }, () => it("a"));
describe("in part", () => it("a", { skip: true }));
`;

it("skipped tests are named, and so are skipped suites, which Node does not count", async () => {
  const directory = await mkdtemp(join(tmpdir(), "skipped-"));
  try {
    await writeFile(join(directory, "a.mjs"), suites);
    const tests = run({ files: [join(directory, "a.mjs")], isolation: "none" });
    const skipped = skippedTests(tests);
    for await (const event of tests) assert.notEqual(event.type, "test:fail");
    assert.deepEqual(skipped, ["as a whole: no server", "a"]);
  } finally {
    await rm(directory, { recursive: true });
  }
});
