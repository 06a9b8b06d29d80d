import { spawn } from "node:child_process";
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { findStale } from "./findStale.ts";
import { findWitness, type Witness } from "./findWitness.ts";
import { type Mutant, mutants } from "./mutants.ts";

/** `npm run mutants`: injects bugs into a copy of the product, one at a time. The simulation must detect each. */

const help = `npm run mutants -- [--seeds N] [--only TEXT] [--help]

Puts each bug into a copy of the product, one copy for each processor, and runs the simulation until it notices.
A seed counts only if it passes without the bug. A bug whose text is no longer in the source is stale: it is
reported first and left out. The exit code is 1 if a bug is stale or survives.

  --seeds N    how many worlds each bug may survive (2000)
  --only TEXT  only those whose name has this text
`;

const root = join(import.meta.dirname, "../../..");

const copied = ["agent", "lib", "webhook", "testkit", "test/soak/simulation", "package.json"];

/** The first failed seed in the simulation's output, and its first violation. */
const failure = /^seed (\d+):\n {2}(.*)$/m;

/** The simulation's last line after one seed that passed. */
const success = /^1 of 1 seeds .*, 0 failures$/m;

/** By seed: whether it passes without a bug. */
const passing = new Map<number, boolean>();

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
    "test/soak/simulation/main.ts",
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
  const broken = sound.replace(mutant.find, () => mutant.replace);
  const outputWith = async (source: string, first: number, count: number): Promise<string> => {
    await writeFile(file, source);
    return outputOf(directory, first, count);
  };
  const runs = {
    mutated: async (first: number, count: number): Promise<Witness | undefined> => {
      const [, seed, violation = ""] = failure.exec(await outputWith(broken, first, count)) ?? [];
      return seed === undefined ? undefined : { seed: Number(seed), violation };
    },
    passes: async (seed: number): Promise<boolean> => {
      const passes = passing.get(seed) ?? success.test(await outputWith(sound, seed, 1));
      if (!passes && !passing.has(seed))
        console.error(`seed ${seed} does not count: it fails without a bug, too`);
      passing.set(seed, passes);
      return passes;
    },
  };
  try {
    const known = mutant.seed === undefined ? undefined : await findWitness(runs, mutant.seed, 1);
    const found = known ?? (await findWitness(runs, 1, seeds));
    return (
      found && `| ${mutant.name} | ${found.seed} | ${found.violation.slice(0, 110).replaceAll("|", "/")} |`
    );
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
  if (chosen.length === 0) {
    console.error(`no bug has "${values.only}" in its name`);
    return 2;
  }
  const stale = findStale(root, chosen);
  for (const [{ name }, reason] of stale) console.error(`STALE: ${name}: ${reason}`);
  if (stale.size > 0) console.error("Update them in test/soak/mutants/mutants.ts.\n");
  const waiting = chosen.filter((mutant) => !stale.has(mutant));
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
    Array.from({ length: Math.min(waiting.length, availableParallelism()) }, () => withCopy(work)),
  );
  const noticed = chosen.length - stale.size - survivors;
  console.log(`\n${noticed} of ${chosen.length} noticed${stale.size > 0 ? `, ${stale.size} stale` : ""}`);
  return noticed === chosen.length ? 0 : 1;
}

process.exitCode = await main();
