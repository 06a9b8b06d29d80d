import { execFile } from "node:child_process";
import { mkdtemp, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import { promisify } from "node:util";
import type { Figure } from "../Figure.ts";
import { summarize } from "../measure/summarize.ts";
import { openServer } from "../server/openServer.ts";
import { type Connected, ConnectScene } from "./ConnectScene.ts";
import { type LeaderFault, leaderFaults } from "./leaderFaults.ts";

const run = promisify(execFile);

/** Builds an earlier commit's agent with the current dependencies, and returns the bundle's path. */
async function buildEarlier(commit: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "bench-before-"));
  const archive = join(directory, "source.tar");
  await run("git", ["archive", "--output", archive, commit]);
  await run("tar", ["-xf", archive, "-C", directory]);
  await symlink(await realpath("node_modules"), join(directory, "node_modules"));
  await run("npm", ["run", "--silent", "build"], { cwd: directory });
  return join(directory, "dist", "agent.js");
}

interface ConnectSettings {
  readonly rounds: number;
  /** Address changes per round and per leader fault. */
  readonly changes: number;
  /** A commit whose agent is compared with the current agent. */
  readonly before: string | undefined;
}

/** Numbers of validators with agents. `usual` gets every leader fault and the earlier agent. */
const [usual, others] = [20, [3, 100, 300]];

/** The median and p99 that the contract promises with `usual` validators, in seconds. */
const bars = { median: 1, p99: 2 };

interface Contender {
  readonly name: string;
  readonly bundle: string;
  readonly validators: number;
  readonly rounds: number;
  /** The leader faults to inject, in order. */
  readonly faults: Readonly<Record<string, LeaderFault>>;
}

/**
 * Measures the time from a change to a validator's slice until every Core that should connect to it has authenticated
 * it at its new address. Uses a real API server, agent processes and fake Cores.
 */
export async function measureConnect(
  settings: ConnectSettings,
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const { before, rounds } = settings;
  const { undisturbed, "leader killed": killed } = leaderFaults;
  const today = { name: "agent", bundle: "dist/agent.js" };
  const contenders: Contender[] = [{ ...today, validators: usual, rounds, faults: leaderFaults }];
  // Inject no leader faults for an earlier agent: some versions wait for a leader forever.
  if (before !== undefined)
    contenders.push({
      name: "before",
      bundle: await buildEarlier(before),
      validators: usual,
      rounds,
      faults: { undisturbed },
    });
  for (const validators of others)
    contenders.push({ ...today, validators, rounds: 1, faults: { undisturbed, "leader killed": killed } });
  const figures: Figure[] = [];
  for (const contender of contenders) {
    const taken = new Map<string, (readonly Connected[])[]>();
    for (let round = 1; round <= contender.rounds; round += 1) {
      say(`${contender.name}, ${contender.validators} validators, round ${round} of ${contender.rounds}`);
      for (const [fault, connected] of await measureRound(contender, settings, controlPlane))
        taken.set(fault, [...(taken.get(fault) ?? []), connected]);
    }
    for (const [fault, each] of taken) figures.push(...figuresOf(contender, fault, each));
  }
  return figures;
}

/** The stages of a change, each with its duration. */
export const stages = {
  "slice to picture": ({ seen }) => seen,
  "picture to plan": ({ seen, planned }) => planned - seen,
  "plan to call": ({ planned, dialed }) => dialed - planned,
  "call to authenticated": ({ dialed, authenticated }) => authenticated - dialed,
} as const satisfies Readonly<Record<string, (connected: Connected) => number>>;

function figuresOf(
  { name: of, validators: at }: Contender,
  fault: string,
  rounds: readonly (readonly Connected[])[],
): readonly Figure[] {
  const what = `change to connected${fault === "undisturbed" ? "" : `, ${fault}`}`;
  const figure = { part: "connect", of, at, unit: "s" };
  const barred = of === "agent" && at === usual;
  const seconds = rounds.map((connected) => connected.map(({ authenticated }) => authenticated));
  const parts = Object.entries(fault === "undisturbed" ? stages : {});
  return [
    { ...figure, what, values: seconds.flat(), ...(barred && { bar: bars.median }) },
    {
      ...figure,
      what: `${what}, p99 of a round`,
      values: seconds.map((values) => summarize(values).p99),
      ...(barred && { bar: bars.p99 }),
    },
    ...parts.map(([stage, read]) => ({ ...figure, what: stage, values: rounds.flat().map(read) })),
  ];
}

/** Runs one round and returns the results by leader fault. */
async function measureRound(
  { bundle, faults, validators }: Contender,
  { changes }: ConnectSettings,
  controlPlane: string,
): Promise<ReadonlyMap<string, readonly Connected[]>> {
  const server = await openServer(controlPlane, validators + changes);
  const directory = await mkdtemp(join(tmpdir(), "bench-connect-"));
  const scene = new ConnectScene(server, directory, bundle);
  const taken = new Map<string, readonly Connected[]>();
  try {
    await scene.start(validators, changes);
    for (const [name, fault] of Object.entries(faults)) {
      const connected: Connected[] = [];
      for (let change = 0; change < changes; change += 1) {
        await pass(1_000 + Math.random() * 1_000);
        const { except, end } = await fault(scene);
        connected.push(...(await scene.move(validators + change, taken.size + 1, except)));
        await end?.();
      }
      taken.set(name, connected);
    }
    return taken;
  } finally {
    await scene.close();
    await server.close();
    await rm(directory, { recursive: true, force: true });
  }
}
