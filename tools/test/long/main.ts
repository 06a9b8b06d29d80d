/** `npm run test:long`: starts one of the long runs, or lists them. */
import { spawnSync } from "node:child_process";
import { type LongRun, longRuns } from "./longRuns.ts";

const names = Object.keys(longRuns);

const width = Math.max(...names.map((name) => name.length));

const help = `Usage: npm run test:long -- NAME [ARGUMENTS]

${Object.entries(longRuns)
  .map(([name, { summary }]) => `  ${name.padEnd(width)}  ${summary}`)
  .join("\n")}

The simulation, its mutants and the cluster test have scripts of their own: simulate, mutants and e2e.`;

function fail(message: string): never {
  console.error(`error: ${message}`);
  process.exit(2);
}

/** Replaces this process with the run, which therefore gets the signals and sets the exit code. */
function start({ needsBuild, node, variables }: LongRun, args: readonly string[]): void {
  if (!process.execve) fail("the long runs need Linux or macOS");
  if (needsBuild) {
    const { status } = spawnSync("npm", ["run", "build"], { stdio: "inherit" });
    if (status !== 0) process.exit(status ?? 1);
  }
  process.execve(process.execPath, [process.execPath, ...node, ...args], { ...process.env, ...variables });
}

const [name = "--help", ...args] = process.argv.slice(2);

const run = Object.hasOwn(longRuns, name) ? longRuns[name] : undefined;

if (run) start(run, args);
else if (name === "--help") console.log(help);
else fail(`there is no long run "${name}". Choose one of: ${names.join(", ")}`);
