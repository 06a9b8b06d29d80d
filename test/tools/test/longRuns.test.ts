import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { describe, it } from "node:test";
import { longRuns } from "../../../tools/test/long/longRuns.ts";

const names = Object.keys(longRuns);

const testLong = (...args: readonly string[]) =>
  spawnSync(process.execPath, ["tools/test/long/main.ts", ...args], { encoding: "utf8" });

describe("npm run test:long", () => {
  it("lists the runs when it gets no name", () => {
    const { status, stdout } = testLong();
    assert.equal(status, 0);
    assert.deepEqual(stdout.match(/(?<=^ {2})\S+/gm), names);
  });

  it("refuses a wrong name, and gives the right ones", () => {
    for (const name of ["fuz", "toString"]) {
      const { status, stderr } = testLong(name);
      assert.equal(status, 2);
      assert.match(stderr, new RegExp(`^error: there is no long run "${name}".* fuzz, `));
    }
  });

  it("passes the other arguments to the run, and ends as the run does", () => {
    const { status, stderr } = testLong("large-fleet", "--unheard-of");
    assert.notEqual(status, 0);
    assert.match(stderr, /--unheard-of/);
  });
});

describe("the long runs", () => {
  it("name files that exist, and variables that are read there", () => {
    for (const [name, { node, variables = {} }] of Object.entries(longRuns))
      for (const path of node.filter((argument) => !argument.startsWith("--"))) {
        assert.notDeepEqual(globSync(path), [], `${name}: ${path}`);
        // Several files may share a helper that reads the variable.
        const sources = globSync(path.includes("*") ? `${dirname(path)}/*.ts` : path);
        const text = sources.map((file) => readFileSync(file, "utf8")).join("");
        for (const variable of Object.keys(variables))
          assert.ok(text.includes(`env["${variable}"]`), `${name}: ${path} does not read ${variable}`);
      }
  });

  it("include each one that a page or a script names", () => {
    const files = globSync(["package.json", "*.md", "test/*.md", "docs/**/*.md"]);
    const named = files.flatMap(
      (file) => readFileSync(file, "utf8").match(/(?<=test:long -- |long\/main\.ts )[a-z][\w-]*/g) ?? [],
    );
    assert.ok(named.length > 0);
    assert.deepEqual(
      named.filter((name) => !names.includes(name)),
      [],
    );
  });
});
