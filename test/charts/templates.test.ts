import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";

const chart = "charts/stellar-peer-discovery";

const templates = join(chart, "templates");

const files = globSync("**/*.{yaml,tpl,txt}", { cwd: templates });

describe("the chart's templates", () => {
  it("start with the one that prepares the values, in the order in which Helm renders them", () => {
    const depth = (path: string): number => path.split("/").length;
    const [first] = files.toSorted((a, b) => depth(b) - depth(a) || (a < b ? 1 : -1));
    assert.equal(first, "zz/complete-values.yaml");
  });

  it("name only files and templates that exist in their comments", () => {
    const text = files.map((file) => readFileSync(join(templates, file), "utf8")).join("\n");
    const comments = (text.match(/\{\{-? ?\/\*[^]*?\*\/|^ *#.*/gm) ?? []).join("\n");
    const paths = comments.match(/[\w./-]+\.(ts|tpl|yaml|json|md|txt)\b/g) ?? [];
    const names = comments.match(/\bspd\.\w+/g) ?? [];
    assert.ok(paths.length > 0 && names.length > 0);
    const missing = [
      ...paths.filter((path) => ![".", chart, templates].some((folder) => existsSync(join(folder, path)))),
      ...names.filter((name) => !text.includes(`define "${name}"`)),
    ];
    assert.deepEqual(missing, []);
  });
});
