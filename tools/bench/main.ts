import { mkdir, writeFile } from "node:fs/promises";
import { cpus } from "node:os";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import manifest from "../../package.json" with { type: "json" };
import { parts, say, usualParts } from "./part/parts.ts";
import { runPart } from "./part/runPart.ts";
import { renderTable } from "../report/render/renderTable.ts";
import { renderAims } from "../report/aims.ts";
import { generateReport, renderRatios } from "../report/generateReport.ts";
import { type PartResult, readResults, resultsPath } from "../report/Results.ts";
import { leastSamples } from "../report/Table.ts";
import { readCount, readSettings, sizeOptions } from "./settings.ts";

/** `npm run bench`: compares the product with its alternatives on this machine. */

const help = `npm run bench [-- OPTIONS] [-- PART…]

Builds what it needs, measures, and prints each part's figures. At the end it writes the tables and the chart of
docs/performance.md, which leave out every figure with fewer than ${leastSamples} samples. Each part is saved in
${resultsPath} when it ends. A part that fails does not stop the others; the exit code is then 1.

The usual parts take about 20 minutes on two idle cores:

  connect     from a slice's change to an authenticated connection in each Core, on a real API server
  agent       the agent beside bare Node and prometheus-config-reloader: start, memory, processor time (Linux)
  growth      agent and list as the number of validators grows (Linux)
  election    the election beside client-go's: time to take over
  injection   what webhook and policy add to the creation of a pod, on a real API server
  webhook     the webhook beside bare Node, controller-runtime and pepr: reviews a second, latency, memory (Linux)
  cli         the command line: its start, and status with 300 agents (Linux)
  rollout     rollout's decision for each of 10, 100 and 1,000 validators
  fence       what the admission policies add to a renewal of the Lease and to a write of the list

These run if you name them, or with --all. Several of their figures are one sample:

  scale       an agent beside 150,000 unrelated endpoints, and one change with 10 and 1,000 validators (Linux)
  fleet       what agents ask of the API server, beside pods that poll it every 30 s
  namespaces  from a change of the list to its copies in one and in many namespaces, and the webhook's memory
  delays      from a slice's change to the list, from winning the Lease to the first write, age of a watch cache
  bundles     the size of the bundles
  allocations bytes that one review and one check of Core allocate
  inputs      hostile pods, network policies and log lines, against ordinary ones

  --all             all parts; also nine loads in webhook, the webhook in growth, and idle candidates in election
  --rounds N        repetitions in agent, growth, webhook, injection and cli (5)
  --rest SECONDS    over which the agent's processor time at rest is counted (30)
  --starts N        of each program in agent (9)
  --swaps N         of the mounted list in agent (10)
  --validators N    in agent and delays (100)
  --count SECONDS   over which the election's requests are counted (10)
  --tries N         leaders that election stops with each signal (8)
  --networks N,N    validators in connect (3,20); 300 takes several minutes more
  --fleets N,N      agents in fleet (300); 1000 takes several minutes more
  --lists N,N       validators in growth (3,300,3000)
  --changes N       in connect, fleet and namespaces (5)
  --churn SECONDS   for which unrelated endpoints change in scale (40)
  --writes N        of each kind, in delays and fence (20)
  --namespaces N    that get a copy (200)
  --load SECONDS    of calls to a webhook, for each number of connections and each size (3)
  --before COMMIT   also measure the agent of this commit in connect
  --timeout SECONDS after which a part is stopped (900; no limit if an option above is given)
  --out FOLDER      where the results, the page and the chart go, instead of the repository
  --help            print this
`;

const text = { type: "string" } as const;

/** Throws if an argument is wrong. */
function readArguments() {
  const options = {
    ...sizeOptions,
    all: { type: "boolean" },
    before: text,
    timeout: text,
    out: text,
    help: { type: "boolean" },
  } as const;
  const { values, positionals } = parseArgs({ allowPositionals: true, options });
  const { timeout, out, help: wantsHelp, ...sizes } = values;
  const unknown = positionals.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) throw new Error(`there is no part "${unknown}"`);
  const usualTimeout = Object.keys(sizes).length === 0 ? 900 : undefined;
  const unnamed = sizes.all ? Object.keys(parts) : usualParts;
  return {
    wantsHelp,
    names: positionals.length > 0 ? positionals : unnamed,
    settings: readSettings(sizes),
    timeout: timeout === undefined ? usualTimeout : readCount("timeout", timeout),
    place: (path: string): string => (out === undefined ? path : join(out, basename(path))),
    out,
  };
}

const machine = {
  node: process.version,
  platform: process.platform,
  processors: cpus().length,
  model: cpus()[0]?.model.trim() ?? "unknown",
};

/** Returns the exit code. */
async function run({
  names,
  settings,
  timeout,
  place,
  out,
}: ReturnType<typeof readArguments>): Promise<number> {
  if (out !== undefined) await mkdir(out, { recursive: true });
  const saved = await readResults(place(resultsPath));
  const { rounds, starts, swaps, tries, changes } = settings;
  if (Math.min(rounds, starts, swaps, tries, changes) < leastSamples)
    say(`the page will leave out the figures that get fewer than ${leastSamples} samples`);
  const measured: Record<string, PartResult> = {};
  const failures = new Map<string, string>();
  for (const [index, name] of names.entries()) {
    const began = new Date();
    say(`${name}, part ${index + 1} of ${names.length}`);
    const program = join(import.meta.dirname, "part/main.ts");
    const outcome = await runPart(program, [name, JSON.stringify(settings)], timeout);
    say(
      `${name} ${"failure" in outcome ? "failed after" : "took"} ${Math.round((Date.now() - +began) / 1000)} s`,
    );
    if ("failure" in outcome) {
      failures.set(name, outcome.failure);
      continue;
    }
    const times = { began: began.toISOString(), ended: new Date().toISOString() };
    measured[name] = { ...times, version: manifest.version, settings, machine, figures: outcome.figures };
    await writeFile(place(resultsPath), `${JSON.stringify({ ...saved, ...measured }, undefined, 2)}\n`);
    console.log(`${renderTable(outcome.figures)}\n`);
  }
  console.log([...renderRatios(measured), renderAims(measured)].join("\n\n"));
  for (const [name, failure] of failures) console.error(`error: ${name} failed: ${failure}`);
  if (failures.size > 0)
    console.error(`To repeat what failed: npm run bench -- ${[...failures.keys()].join(" ")}`);
  for (const { path, content } of await generateReport(await readResults(place(resultsPath))))
    await writeFile(place(path), content);
  return failures.size > 0 ? 1 : 0;
}

async function main(): Promise<number> {
  let given: ReturnType<typeof readArguments>;
  try {
    given = readArguments();
  } catch (error) {
    console.error(`error: ${(error as Error).message}\nSee npm run bench -- --help`);
    return 2;
  }
  if (!given.wantsHelp) return run(given);
  console.log(help);
  return 0;
}

process.exitCode = await main();
