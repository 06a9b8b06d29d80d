import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { cp, glob, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, before, describe, it } from "node:test";
import manifest from "../../../package.json" with { type: "json" };
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { userEnvironment, withOldNode } from "./userShell.ts";

const scratch = await mkdtemp(join(tmpdir(), "install-"));
after(() => rm(scratch, { recursive: true, force: true }));

const run = (cwd: string, ...command: readonly string[]): Promise<string> =>
  runCommand(command, { cwd, env: userEnvironment, timeout: 900_000 });

async function emptyFolder(name: string): Promise<string> {
  await mkdir(join(scratch, name));
  return join(scratch, name);
}

/** The commands in `bin` work in another folder, with a Node in PATH that is too old. */
async function assertCommands(bin: string): Promise<void> {
  const options = { cwd: scratch, env: await withOldNode(scratch, bin) };
  for (const name of ["stellar-peers", "kubectl-stellar_peers", "kubectl-stellar-peers"])
    assert.equal(await runCommand([name, "--version"], options), `${manifest.version}\n`);
  const chart = (await runCommand(["stellar-peers", "chart"], options)).trim();
  assert.ok(existsSync(join(chart, "templates")) && chart.includes("node_modules"), chart);
  assert.match(await runCommand(["stellar-peers", "help", "leader-missing"], options), /Lease/);
  for (const name of ["stellar-peers-agent", "stellar-peers-webhook"])
    await assert.rejects(runCommand([name], options), /"event":"configuration.invalid"/);
}

describe("a fresh clone, with npm and its registry", { timeout: 3_600_000 }, () => {
  const clone = join(scratch, "clone");
  const url = `git+file://${clone}`;

  before(async () => {
    const files = await run(".", "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard");
    for (const file of files.split("\0").filter(existsSync)) await cp(file, join(clone, file));
    await run(clone, "git", "init");
    await run(clone, "git", "add", "--all");
    const author = [
      "-c",
      "user.name=test",
      "-c",
      "user.email=test@example.com",
      "-c",
      "commit.gpgsign=false",
    ];
    await run(clone, "git", ...author, "commit", "--message=test");
  });

  it("is packed with the programs, the chart and the notices, and installs no development tool", async (t) => {
    const archive = join(clone, (await run(clone, "npm", "pack", "--silent")).trim());
    t.diagnostic(`${(await stat(archive)).size} bytes`);
    const files = (await run(clone, "tar", "-tzf", archive)).trim().split("\n");
    assert.deepEqual(
      files
        .filter((file) => !file.startsWith("package/charts/"))
        .map((file) => file.slice("package/".length))
        .toSorted(),
      [
        "LICENSE",
        "README.md",
        "dist/THIRD_PARTY_NOTICES.txt",
        "dist/agent.js",
        "dist/cli.js",
        "dist/webhook.js",
        "package.json",
      ],
    );
    const prefix = await emptyFolder("packed");
    await run(scratch, "npm", "install", "--global", "--prefix", prefix, archive);
    const modules = join(prefix, "lib/node_modules", manifest.name, "node_modules");
    for (const tool of ["esbuild", "oxlint", "playwright-core", "typescript"])
      assert.ok(!existsSync(join(modules, tool)), tool);
    // The programs are bundles: they load none of the libraries that npm installed.
    for (const name of await readdir(modules))
      if (!(name in manifest.optionalDependencies)) await rm(join(modules, name), { recursive: true });
    await assertCommands(join(prefix, "bin"));
  });

  it("is installed from its Git URL in an empty project", async () => {
    const project = await emptyFolder("project");
    await writeFile(join(project, "package.json"), '{ "type": "commonjs" }');
    await run(project, "npm", "install", url);
    await assertCommands(join(project, "node_modules/.bin"));
  });

  it("is packed from its Git URL and installed globally", async () => {
    const prefix = await emptyFolder("global");
    const archive = join(scratch, (await run(scratch, "npm", "pack", "--silent", url)).trim());
    await run(scratch, "npm", "install", "--global", "--prefix", prefix, archive);
    await assertCommands(join(prefix, "bin"));
  });

  it("says to pack it first, where npm would leave a dangling link", async () => {
    const install = run(scratch, "npm", "install", "--global", "--prefix", await emptyFolder("plain"), url);
    await assert.rejects(install, /Run: npm install --global "\.\/\$\(npm pack --silent URL\)"/);
  });

  it("is run from its Git URL by npx", async () => {
    // npx keeps the package in its cache, so it gets its own, which shares only the downloads.
    const cache = await emptyFolder("cache");
    const downloads = join((await run(scratch, "npm", "config", "get", "cache")).trim(), "_cacache");
    await mkdir(downloads, { recursive: true });
    await symlink(downloads, join(cache, "_cacache"));
    const output = await run(scratch, "npx", "--yes", "--cache", cache, url, "--help");
    assert.match(output, /^Usage: kubectl stellar-peers/m);
  });
});

it("the files that .dockerignore lets into an image give the programs that were tested", async () => {
  const context = await emptyFolder("context");
  const [first, ...rules] = (await readFile(".dockerignore", "utf8")).trim().split("\n");
  assert.ok(
    first === "**" && rules.every((rule) => rule.startsWith("!")),
    "this reads only exceptions to **",
  );
  for await (const path of glob(rules.map((rule) => rule.slice(1)).filter((path) => !path.endsWith("dist"))))
    await cp(path, join(context, path), { recursive: true });
  // A copy, not a link: the bundles name modules by their real paths.
  const filter = (path: string): boolean => !(basename(path) in manifest.optionalDependencies);
  await cp("node_modules", join(context, "node_modules"), { recursive: true, filter });
  await run(context, process.execPath, "tools/build/main.ts");
  for (const name of ["agent.js", "webhook.js", "cli.js"]) {
    const built = await readFile(join(context, "dist", name));
    assert.ok(built.equals(await readFile(join("dist", name))), `${name} differs`);
  }
});
