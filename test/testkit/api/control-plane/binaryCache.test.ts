import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { after, before, it } from "node:test";
import { fileURLToPath } from "node:url";
import {
  binaryCache,
  controlPlaneBinaries,
  nodeBinaries,
} from "../../../../testkit/api/control-plane/binaries.ts";

let folder = "";

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "module-"));
  for (const name of ["go.mod", "go.sum", "main.go", "README"]) await writeFile(join(folder, name), "");
});
after(async () => rm(folder, { recursive: true }));

async function cache(): Promise<string> {
  const directory = relative(
    fileURLToPath(new URL("../../../../testkit/api/control-plane/modules", import.meta.url)),
    folder,
  );
  const binaries = [{ name: "program", package: "." }];
  return binaryCache(
    { XDG_CACHE_HOME: "/cache" },
    { folder: "bench", assets: false, modules: [{ directory, binaries, expected: 1 }] },
  );
}

for (const name of ["go.mod", "go.sum", "main.go"]) {
  it(`another ${name} is another folder`, async () => {
    const one = await cache();
    await writeFile(join(folder, name), "// changed");
    assert.notEqual(await cache(), one);
  });
}

it("files that are not build inputs cause no rebuild", async () => {
  const one = await cache();
  await writeFile(join(folder, "README"), "changed");
  assert.equal(await cache(), one);
});

it("finds the pinned modules of the control plane and the node", async () => {
  for (const set of [controlPlaneBinaries, nodeBinaries])
    assert.match(await binaryCache({ XDG_CACHE_HOME: "/cache" }, set), /^\/cache\//);
});
