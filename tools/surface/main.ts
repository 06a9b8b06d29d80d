import { execFileSync } from "node:child_process";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readSurface } from "./readSurface.ts";
import { readReleases, recordFile, writeReleases } from "./ReleaseRecord.ts";
import type { Surface } from "./Surface.ts";

/**
 * `npm run surface -- COMMIT`: records the public surface of a released commit in test/repo/surface/releases.json. From then on,
 * `npm test` fails when one of its names is gone, has another type or default, or accepts less.
 */

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

function findCommit(revision: string): string {
  try {
    const args = ["rev-parse", "--quiet", "--verify", "--end-of-options", `${revision}^{commit}`];
    return execFileSync("git", args, { encoding: "utf8" }).slice(0, 7);
  } catch {
    return fail(`git has no commit ${revision}; in a shallow clone, run: git fetch --unshallow`);
  }
}

/** Reads a temporary copy of the commit's tree, with this tree's packages. */
async function readCommit(commit: string): Promise<Surface> {
  const root = process.cwd();
  const tree = await mkdtemp(join(tmpdir(), "stellar-peer-surface-"));
  try {
    const archive = join(tree, "tree.tar");
    execFileSync("git", ["archive", "--output", archive, commit]);
    execFileSync("tar", ["-xf", archive, "-C", tree]);
    await symlink(resolve("node_modules"), join(tree, "node_modules"));
    process.chdir(tree);
    return await readSurface();
  } finally {
    process.chdir(root);
    await rm(tree, { recursive: true, force: true });
  }
}

const [revision, ...others] = process.argv.slice(2);

if (revision === undefined || others.length > 0) fail("usage: npm run surface -- COMMIT");

if (process.platform !== "linux") fail("record a release on Linux: other systems lack some process metrics");

const commit = findCommit(revision);

const surface = await readCommit(commit);

await writeReleases(new Map(await readReleases()).set(commit, surface));

const count = Object.values(surface).reduce((sum, names) => sum + Object.keys(names).length, 0);

console.log(`${recordFile}: ${commit} has ${count} names in ${Object.keys(surface).length} categories`);
