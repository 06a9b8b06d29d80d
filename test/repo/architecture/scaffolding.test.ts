import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, it } from "node:test";
import { findTests } from "../../../tools/test/tiers.ts";
import { findCycles } from "./findCycles.ts";
import { readModule } from "./readModule.ts";

const modules = await Promise.all(
  globSync("{test,testkit,tools}/**/*.ts", { exclude: ["**/node_modules/**"] }).map(readModule),
);

const edges = modules.flatMap(({ path, imports }) =>
  imports
    .filter((name) => name.startsWith("."))
    .map((name) => ({ from: path, to: join(dirname(path), name) })),
);

function isIn(path: string, ...folders: readonly string[]): boolean {
  return folders.some((folder) => path.startsWith(`${folder}/`));
}

function importsWhere(matches: (from: string, to: string) => boolean): readonly string[] {
  return edges.filter(({ from, to }) => matches(from, to)).map(({ from, to }) => `${from} imports ${to}`);
}

describe("the tests, the test kit and the tools", () => {
  it("are in no import cycle, not even of types", () => {
    assert.deepEqual(findCycles(modules), []);
  });
});

describe("the tools", () => {
  it("import the test kit, but nothing from test/", () => {
    assert.ok(edges.some(({ from, to }) => isIn(from, "tools") && isIn(to, "testkit")));
    assert.deepEqual(
      importsWhere((from, to) => isIn(from, "tools") && isIn(to, "test")),
      [],
    );
  });
});

describe("the test kit", () => {
  it("imports only the product", () => {
    assert.deepEqual(
      importsWhere((from, to) => isIn(from, "testkit") && isIn(to, "test", "tools")),
      [],
    );
  });
});

describe("the bench", () => {
  it("is imported only by its own tests", () => {
    assert.deepEqual(
      importsWhere((from, to) => isIn(to, "tools/bench") && !isIn(from, "tools/bench", "test/tools/bench")),
      [],
    );
  });

  it("has no test in npm test", () => {
    assert.ok(findTests(true).some((file) => isIn(file, "test/tools/bench")));
    assert.deepEqual(
      findTests(false).filter((file) => isIn(file, "test/tools/bench")),
      [],
    );
  });
});
