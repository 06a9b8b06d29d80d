import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { bundleProgram } from "../../../tools/build/bundleProgram.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { comparisons } from "./comparison/comparisons.ts";
import { countFailed, type Outcome, renderOutcomes } from "./Row.ts";
import { findObstacle, runIsolated } from "./comparison/runIsolated.ts";
import { scenarios } from "./loopback/scenarios.ts";
import { playScenarios } from "./loopback/playScenarios.ts";

/** `npm run test:long -- core`: runs agents with real Cores, if stellar-core is available. */

const maxRuns = 6;

/** Each network takes one of a router's 255 subnets. With more runs, the comparisons take two turns with a router each. */
const maxRunsInOneTurn = 4;

function list(group: readonly { readonly name: string; readonly title: string }[]): string {
  return group.map(({ name, title }) => `  ${name.padEnd(17)} ${title}`).join("\n");
}

const help = `Usage: STELLAR_CORE_BIN=FILE npm run test:long -- core [options]

Plays scenarios with real Cores and the product's agents, and prints tables of what was measured. Each of the two
groups takes 15 minutes or more. Exit code 0 if all of it held. Without STELLAR_CORE_BIN, the path of a stellar-core, it is
left out.

  --only NAME   this scenario or group alone; may be given more than once
  --runs N      how often each comparison is played, 1 to ${maxRuns} (default 3)
  --agent FILE  the built agent to run, such as a release's dist/agent.js (default: built from this tree)
  --keep        leave Cores' folders and agents' logs there when all held, too
  --help        this text

comparison: with agents and with Core alone, side by side, each pod in a network namespace with no route out. Needs
Linux, iptables, and root or unprivileged user namespaces. Runs up to 300 Cores at a time.
${list(comparisons)}

loopback: with agents, one after another, on the loopback interface.
${list(scenarios)}
`;

interface Options {
  readonly only: readonly string[];
  readonly runs: number;
  readonly agent?: string;
  readonly keep: boolean;
}

function readOptions(): Options | string {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: "string", multiple: true, default: [] },
        runs: { type: "string", default: "3" },
        agent: { type: "string" },
        keep: { type: "boolean", default: false },
        help: { type: "boolean", default: false },
      },
    });
    if (values.help) return "";
    const known = new Set([...comparisons, ...scenarios].map(({ name }) => name))
      .add("comparison")
      .add("loopback");
    const unknown = values.only.find((name) => !known.has(name));
    if (unknown !== undefined) return `--only is ${JSON.stringify(unknown)}, which is no scenario`;
    const runs = Number(values.runs);
    if (!Number.isInteger(runs) || runs < 1 || runs > maxRuns)
      return `--runs is ${JSON.stringify(values.runs)}, but must be a number from 1 to ${maxRuns}`;
    return { ...values, runs };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Aborts on the first SIGINT or SIGTERM. On the second, the process exits immediately but still kills the Cores. */
function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const)
    process.on(name, () => {
      if (controller.signal.aborted) process.exit(130);
      controller.abort(new Error("interrupted"));
    });
  return controller.signal;
}

/** Puts the agent into the run's folder, so that a build or an edit during the run changes nothing. */
async function freezeAgent(directory: string, built: string | undefined): Promise<string> {
  const agent = join(directory, "agent.js");
  if (built === undefined) await bundleProgram({ name: "agent", entry: "agent/main.ts" }, "0.0.0", directory);
  else await copyFile(built, agent);
  return agent;
}

/** Resolves with the exit code. */
async function play(binary: string, { agent: built, keep, only, runs }: Options): Promise<number> {
  const isChosen = (group: string, name: string): boolean =>
    only.length === 0 || only.includes(group) || only.includes(name);
  const names = comparisons.map(({ name }) => name).filter((name) => isChosen("comparison", name));
  const chosen = scenarios.filter(({ name }) => isChosen("loopback", name));
  const obstacle = names.length > 0 ? await findObstacle() : undefined;
  if (obstacle !== undefined) throw new Error(obstacle);
  await runCommand([binary, "version"]);
  const signal = interruption();
  const directory = await mkdtemp(join(tmpdir(), "real-core-"));
  const write = (line: string): void => void process.stdout.write(`${line}\n`);
  const agent = await freezeAgent(directory, built);
  let failed = 0;
  const report = (outcomes: readonly Outcome[]): void => {
    if (outcomes.length > 0) write(`\n${renderOutcomes(outcomes)}`);
    failed += countFailed(outcomes);
  };
  const turns = Map.groupBy(names, (_, index) => (runs > maxRunsInOneTurn ? index % 2 : 0));
  for (const turn of turns.values()) {
    if (signal.aborted) break;
    write(`comparison: ${turn.join(", ")}. Logs are in ${directory}`);
    report(await runIsolated({ names: turn, runs, binary, agent, directory }, signal));
  }
  if (chosen.length > 0) report(await playScenarios(chosen, { binary, agent, directory, write, signal }));
  if (keep || failed > 0) write(`\nCores and agents' logs are in ${directory}`);
  else await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  if (signal.aborted) return 130;
  write(failed === 0 ? "\nAll of it held." : `\n${failed} of it failed.`);
  return failed === 0 ? 0 : 1;
}

const options = readOptions();

const binary = process.env["STELLAR_CORE_BIN"];

if (typeof options === "string") {
  process.stdout.write(options === "" ? help : `${options}\n\n${help}`);
  process.exit(options === "" ? 0 : 2);
}

if (!binary) {
  process.stdout.write(
    "Left out: there is no stellar-core. With one: STELLAR_CORE_BIN=FILE npm run test:long -- core\n",
  );
  process.exit(0);
}

try {
  process.exit(await play(binary.includes("/") ? resolve(binary) : binary, options));
} catch (error) {
  process.stderr.write(
    `The scenarios could not be played: ${error instanceof Error ? error.message : String(error)}\n`,
  );
  process.exit(1);
}
