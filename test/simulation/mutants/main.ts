import { spawn } from "node:child_process";
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Mutant, mutants } from "./mutants.ts";

/** `npm run mutants`: injects bugs into a copy of the product, one at a time. The simulation must detect each. */

const help = `npm run mutants -- [--seeds N] [--only TEXT] [--help]

Puts each bug into a copy of the product, one copy for each processor, and runs the simulation until it notices.

  --seeds N    how many worlds each bug may survive (2000)
  --only TEXT  only those whose name has this text
`;

const root = join(import.meta.dirname, "../../..");

const copied = [
  "agent",
  "lib",
  "webhook",
  "test/agent/discover",
  "test/lab",
  "test/simulation",
  "package.json",
];

/** The first failed seed in the simulation's output, and its first violation. */
const failure = /^seed (\d+):\n {2}(.*)$/m;

async function withCopy<T>(work: (directory: string) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), "mutants-"));
  try {
    for (const name of copied) await cp(join(root, name), join(directory, name), { recursive: true });
    await symlink(join(root, "node_modules"), join(directory, "node_modules"));
    return await work(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function outputOf(directory: string, first: number, seeds: number): Promise<string> {
  const args = [
    "test/simulation/main.ts",
    `--first=${first}`,
    `--seeds=${seeds}`,
    "--failures=1",
    "--workers=1",
  ];
  // All files but one are the same for each mutant, and the cache goes by content.
  const env = { ...process.env, NODE_COMPILE_CACHE: join(directory, "compiled") };
  const child = spawn(process.execPath, args, { cwd: directory, env, stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  await new Promise((resolve) => child.once("close", resolve));
  return output;
}

/** Returns a table row, or undefined if the simulation missed the bug. */
async function hunt(directory: string, mutant: Mutant, seeds: number): Promise<string | undefined> {
  const file = join(directory, mutant.file);
  const sound = await readFile(file, "utf8");
  if (sound.split(mutant.find).length !== 2) throw new Error(`${mutant.name}: its place is not there once`);
  await writeFile(
    file,
    sound.replace(mutant.find, () => mutant.replace),
  );
  try {
    const known = mutant.seed === undefined ? null : failure.exec(await outputOf(directory, mutant.seed, 1));
    const [, seed, violation = ""] = known ?? failure.exec(await outputOf(directory, 1, seeds)) ?? [];
    return seed && `| ${mutant.name} | ${seed} | ${violation.slice(0, 110).replaceAll("|", "/")} |`;
  } finally {
    await writeFile(file, sound);
  }
}

async function main(): Promise<number> {
  const options = { seeds: { type: "string" }, only: { type: "string" }, help: { type: "boolean" } } as const;
  const { values } = parseArgs({ options });
  if (values.help) {
    console.log(help);
    return 0;
  }
  const chosen = mutants.filter(({ name }) => name.includes(values.only ?? ""));
  const waiting = [...chosen];
  let survivors = 0;
  console.log("| bug | seed that showed it | what was seen first |\n| --- | --- | --- |");
  // One mutant on each processor: most are noticed before a process has warmed up.
  const work = async (directory: string): Promise<void> => {
    for (let mutant = waiting.shift(); mutant; mutant = waiting.shift()) {
      const line = await hunt(directory, mutant, Number(values.seeds ?? 2000));
      if (!line) survivors += 1;
      console.log(line ?? `| ${mutant.name} | SURVIVED | |`);
    }
  };
  await Promise.all(
    Array.from({ length: Math.min(chosen.length, availableParallelism()) }, () => withCopy(work)),
  );
  console.log(`\n${chosen.length - survivors} of ${chosen.length} noticed`);
  return survivors === 0 ? 0 : 1;
}

process.exitCode = await main();
