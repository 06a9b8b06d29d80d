import { spawn } from "node:child_process";
import { glob, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { run } from "node:test";
import { spec } from "node:test/reporters";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { lineProgress, prepareBinaries } from "../../test/control-plane/binaries.ts";
import { PlanePool } from "../../test/control-plane/PlanePool.ts";
import { startControlPlane } from "../../test/control-plane/startControlPlane.ts";
import { controlPlaneEnvironment } from "../../test/control-plane/useControlPlane.ts";
import { skippedSuites } from "./test/skippedSuites.ts";

/** `npm test`: builds, checks, and runs every test, including those on a real kube-apiserver. */

const help = `npm test [-- OPTIONS] [-- FILE…]

Builds dist/, and runs npm run check beside all tests (or the files named).
The real kube-apiserver and etcd are taken from KUBEBUILDER_ASSETS, else from the cache, else built with Go
(about 7 minutes, once). Where there is none of them, the tests that need it are skipped and counted;
with CI=true that is a failure instead.

  --no-check          the tests alone
  --no-control-plane  without the tests that need a kube-apiserver
  --help              print this
`;

const seconds = (since: number): string => `${((performance.now() - since) / 1000).toFixed(0)} s`;

const say = (line: string): void => console.log(`# ${line}`);

/** Concurrent processes on two cores: slow tests mostly wait. */
const concurrency = 5;

/** Runs a command, prints its output after it exits, and returns its exit code. */
async function runCommand(command: string, args: readonly string[]): Promise<number> {
  const start = performance.now();
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
  const said: Buffer[] = [];
  for (const output of [child.stdout, child.stderr]) output.on("data", (part: Buffer) => said.push(part));
  const interrupt = (): void => void child.kill("SIGINT");
  process.on("SIGINT", interrupt);
  const code = await new Promise<number>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (exit, signal) => resolve(exit ?? (signal ? 130 : 1)));
  });
  process.stdout.write(Buffer.concat(said));
  process.off("SIGINT", interrupt);
  say(
    `${[command, ...args.slice(0, 3)].join(" ")}: ${code === 0 ? "passed" : "FAILED"} after ${seconds(start)}`,
  );
  return code;
}

interface Plane {
  readonly environment: NodeJS.ProcessEnv;
  readonly close: () => Promise<void>;
}

/** One shared control plane, and a pool for files that need their own. */
async function openPlane(wanted: boolean, directory: string): Promise<Plane> {
  const without = (reason: string): Plane => {
    if (process.env["CI"] === "true" && wanted) throw new Error(`CI=true demands a control plane: ${reason}`);
    say(`WITHOUT A CONTROL PLANE: ${reason}; tests that need it are skipped`);
    return {
      environment: { [controlPlaneEnvironment.missing]: reason },
      close: () => Promise.resolve(),
    };
  };
  if (!wanted) return without("--no-control-plane");
  const binaries = await prepareBinaries(process.env, lineProgress(say));
  if (!binaries)
    return without("KUBEBUILDER_ASSETS is not set, nothing is cached, and there is no Go to build it");
  const started = await startControlPlane(binaries);
  say(`kube-apiserver at ${started.running.url}`);
  const socket = join(directory, "planes.sock");
  const pool = await PlanePool.open(binaries, socket);
  return {
    environment: { [controlPlaneEnvironment.file]: started.file, [controlPlaneEnvironment.pool]: socket },
    close: async () => void (await Promise.all([started.close(), pool.close()])),
  };
}

/** All test files except the architecture tests, which are part of `npm run check`. */
async function testFiles(): Promise<readonly string[]> {
  const files: string[] = [];
  for await (const file of glob("test/**/*.test.ts"))
    if (!file.startsWith(join("test", "architecture"))) files.push(file);
  return files.toSorted();
}

/** Files that get their own process, because they measure it or keep it busy for a long time. */
const apart =
  /\.control-plane\.test\.ts$|load\.test|fleetStatus|simulate\.test|Applier\.rules|countAllocations|measure[A-Z]/;

/** Files that assert subsecond timings. */
const isTimed = /(latency|Publisher)\.control-plane\.test\.ts$/;

/** Files that flood a server, which must keep up within its own timeouts: they need most of the CPUs. */
const isLast = /\bload\.test\.ts$/;

/** Small enough to spread the groups evenly over the CPUs. */
const groupSize = 25;

/** Merges the lists, keeping each list's order and spreading its items evenly. */
function interleave(...lists: readonly (readonly string[])[]): readonly string[] {
  const placed = lists.flatMap((list) =>
    list.map((file, index) => ({ file, at: (index + 0.5) / list.length })),
  );
  return placed.toSorted((one, other) => one.at - other.at).map(({ file }) => file);
}

/**
 * Returns the files for the test runner. Files that use a control plane mostly wait, so they run alongside CPU-bound
 * files; timing-sensitive files run after those. The rest share processes, because most take less time than starting a
 * process. A group is a module that imports each file into a suite named after it.
 */
async function planProcesses(files: readonly string[], directory: string): Promise<readonly string[]> {
  const { alone = [], shared = [] } = Object.groupBy(files, (file) =>
    apart.test(file) ? "alone" : "shared",
  );
  const groups: string[] = [];
  for (let from = 0; from < shared.length; from += groupSize) {
    const group = join(directory, `group-${from / groupSize + 1}.mjs`);
    const suites = shared
      .slice(from, from + groupSize)
      .map((file) => [file, pathToFileURL(resolve(file)).href].map((text) => JSON.stringify(text)))
      .map(([name, url]) => `void suite(${name}, async () => void (await import(${url})));`);
    await writeFile(group, [`import { suite } from "node:test";`, ...suites].join("\n"));
    groups.push(group);
  }
  const {
    waiting = [],
    timed = [],
    busy = [],
    last = [],
  } = Object.groupBy(alone, (file) => {
    if (isLast.test(file)) return "last";
    if (isTimed.test(file)) return "timed";
    return file.endsWith(".control-plane.test.ts") ? "waiting" : "busy";
  });
  const late = waiting.splice(-waiting.length / 4);
  return [...interleave(waiting, [...busy, ...groups]), ...timed, ...late, ...last].map((file) =>
    resolve(file),
  );
}

/** Resolves with true when all have passed. */
async function runTests(files: readonly string[], directory: string): Promise<boolean> {
  const interrupted = new AbortController();
  process.once("SIGINT", () => interrupted.abort());
  const processes = await planProcesses(files, directory);
  const tests = run({ files: processes, concurrency, timeout: 300_000, signal: interrupted.signal });
  const skipped = skippedSuites(tests);
  const durations = new Map<string, number>();
  let passed = false;
  tests.on("test:complete", ({ name, details }) => {
    const file = relative(".", resolve(name));
    if (files.includes(file)) durations.set(file, details.duration_ms);
  });
  tests.on("test:summary", ({ file, success }) => {
    if (file === undefined) passed = success;
  });
  await pipeline(tests, new spec(), process.stdout, { end: false });
  if (skipped.length > 0)
    say(`${skipped.length} suites skipped as a whole; their tests are not in the numbers above`);
  const longest = [...durations].toSorted(([, a], [, b]) => b - a).slice(0, 10);
  for (const [file, duration] of longest) say(`${(duration / 1000).toFixed(0)} s ${file}`);
  return passed;
}

async function main(): Promise<number> {
  const options = {
    "no-check": { type: "boolean" },
    "no-control-plane": { type: "boolean" },
    help: { type: "boolean" },
  } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (values.help) {
    console.log(help);
    return 0;
  }
  const start = performance.now();
  const built = await runCommand("npm", ["run", "--silent", "build"]);
  if (built !== 0) return built;
  const checking = values["no-check"] ? 0 : runCommand("npm", ["run", "--silent", "check"]);
  const directory = await mkdtemp(join(tmpdir(), "test-run-"));
  const plane = await openPlane(!values["no-control-plane"], directory);
  const compiled = { NODE_COMPILE_CACHE: join(directory, "compiled") };
  Object.assign(process.env, compiled, plane.environment, { TMPDIR: directory });
  try {
    const files = positionals.length > 0 ? positionals : await testFiles();
    const passed = await runTests(files, directory);
    const checked = await checking;
    say(`npm test: ${seconds(start)} in all`);
    return passed ? checked : 1;
  } finally {
    await plane.close();
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

process.exitCode = await main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  return 1;
});
