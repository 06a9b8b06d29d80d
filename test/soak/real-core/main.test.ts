import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { it } from "node:test";

const program = fileURLToPath(new URL("main.ts", import.meta.url));

function run(...args: readonly string[]): { readonly status: number | null; readonly stdout: string } {
  const { STELLAR_CORE_BIN: _, ...env } = process.env;
  return spawnSync(process.execPath, [program, ...args], { encoding: "utf8", env });
}

it("is left out where there is no stellar-core, and says how it is run", () => {
  const { status, stdout } = run();
  assert.equal(status, 0);
  assert.match(stdout, /Left out.*STELLAR_CORE_BIN=FILE npm run test:long -- core/);
});

it("knows no scenario of another name", () => {
  const { status, stdout } = run("--only", "nothing");
  assert.equal(status, 2);
  assert.match(stdout, /--only is "nothing", which is no scenario/);
});

it("refuses a number of runs that it can't play", () => {
  const { status, stdout } = run("--runs", "0");
  assert.equal(status, 2);
  assert.match(stdout, /--runs is "0", but must be a number from 1 to 6/);
});

it("fails where it can't make network namespaces, and says what the comparisons need", () => {
  const env = { STELLAR_CORE_BIN: process.execPath, PATH: "/nonexistent" };
  const { status, stderr } = spawnSync(process.execPath, [program], { encoding: "utf8", env });
  assert.equal(status, 1);
  assert.match(stderr, /can't make one \(.*unshare.*root or unprivileged user namespaces.*--only loopback/);
});
