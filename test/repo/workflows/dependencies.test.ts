import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { it } from "node:test";
import { parse } from "yaml";
import manifest from "../../../package.json" with { type: "json" };
import { readModule } from "../architecture/readModule.ts";

it("the dependencies in package.json are the libraries that the programs import", async () => {
  const modules = await Promise.all(globSync("{agent,cli,lib,webhook}/**/*.ts").map(readModule));
  const libraries = modules
    .flatMap(({ imports }) => imports)
    .filter((name) => !name.startsWith(".") && !isBuiltin(name))
    .map((name) => /^(@[^/]+\/)?[^/]+/.exec(name)?.[0]);
  assert.deepEqual(new Set(libraries), new Set(Object.keys(manifest.dependencies)));
});

it("Dependabot watches each folder with a package.json or a go.mod, and no other", () => {
  const { updates } = parse(readFileSync(".github/dependabot.yml", "utf8")) as {
    updates: { "package-ecosystem": string; directory?: string; directories?: string[] }[];
  };
  for (const [ecosystem, file] of Object.entries({ npm: "package.json", gomod: "go.mod" })) {
    const watched = updates
      .filter((update) => update["package-ecosystem"] === ecosystem)
      .flatMap(({ directory = "/", directories = [directory] }) => directories)
      .flatMap((folder) => {
        const found = globSync(join(".", folder, file));
        assert.notDeepEqual(found, [], `${folder} has no ${file}`);
        return found;
      });
    const present = globSync([file, `{test,testkit,tools}/**/${file}`], { exclude: ["**/node_modules/**"] });
    assert.deepEqual(new Set(watched), new Set(present), ecosystem);
  }
});
