/**
 * npm's `prepare` script: builds the programs before npm packs the package or installs it from Git, and after `npm ci`.
 * It is plain JavaScript because it may start on an old Node, before any dependency is installed.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

const { env } = process;

/** Runs npm in this folder, also during a global installation. Standard output stays free for `npm pack`. */
function npm(...args) {
  const here = ["--global=false", "--location=project", "--prefix=.", "--dry-run=false"];
  const { status } = spawnSync("npm", [...args, ...here], {
    stdio: ["ignore", 2, 2],
    shell: process.platform === "win32",
  });
  if (status !== 0) process.exit(status ?? 1);
}

// To prepare a Git dependency, npm runs `npm install` in a temporary clone (pacote, lib/git.js). That inherits --global
// and links the clone, which npm then deletes: npm 11.19 reports success and leaves a dangling link.
if (env._PACOTE_NO_PREPARE_ && env.npm_config_global === "true" && env.npm_config_install_links !== "true") {
  console.error("npm can't install this Git URL globally. Pack it first.");
  console.error('Run: npm install --global "./$(npm pack --silent URL)"');
  process.exit(1);
}

// `npm pack` in a fresh clone and a global installation from Git do not install the build tools.
if (!existsSync("node_modules/esbuild")) npm("ci", "--ignore-scripts", "--include=dev", "--include=optional");

npm("run", "--silent", "build");
