import { access, mkdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { bundleProgram } from "./bundleProgram.ts";
import { bundledFolders, programs } from "./programs.ts";
import { readHome } from "./readHome.ts";
import { readBundledPackage, renderNotices } from "./renderNotices.ts";

/**
 * `npm run build`: bundles each program into one file in `dist/` that runs without node_modules, and writes the license
 * notices for the bundled packages. With `--home URL`, the command line links to the documentation in that repository.
 */

const { values } = parseArgs({
  options: { out: { type: "string", default: "dist" }, home: { type: "string" } },
});

const home = readHome(values.home);

const { version } = JSON.parse(await readFile("package.json", "utf8")) as { version: string };

await mkdir(values.out, { recursive: true });

const folders = new Set<string>();

for (const program of programs) {
  try {
    await access(program.entry);
  } catch {
    console.error(`${program.entry} is missing: no ${program.name}.js`);
    process.exitCode = 1;
    continue;
  }
  for (const folder of bundledFolders(await bundleProgram(program, version, values.out, home)))
    folders.add(folder);
  const path = `${values.out}/${program.name}.js`;
  console.log(`${path}  ${((await stat(path)).size / 2 ** 20).toFixed(2)} MiB`);
}

const packages = await Promise.all([...folders].toSorted().map(readBundledPackage));

await writeFile(join(values.out, "THIRD_PARTY_NOTICES.txt"), renderNotices(packages));
