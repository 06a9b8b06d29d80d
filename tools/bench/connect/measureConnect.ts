import { execFile } from "node:child_process";
import { mkdtemp, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import { promisify } from "node:util";
import type { Figure } from "../../report/Figure.ts";
import { openServer } from "../server/openServer.ts";
import { type Connected, MovingValidators } from "./MovingValidators.ts";
import { type LeaderFault, leaderFaults } from "./leaderFaults.ts";

const run = promisify(execFile);

/** Builds an earlier commit's agent with the current dependencies, and returns the bundle's path. */
async function buildEarlier(commit: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "bench-earlier-"));
  const archive = join(directory, "source.tar");
  await run("git", ["archive", "--output", archive, commit]);
  await run("tar", ["-xf", archive, "-C", directory]);
  await symlink(await realpath("node_modules"), join(directory, "node_modules"));
  await run("npm", ["run", "--silent", "build"], { cwd: directory });
  return join(directory, "dist", "agent.js");
}

interface ConnectSettings {
  /** Address changes per leader fault. */
  readonly changes: number;
  /** Numbers of validators with agents. */
  readonly networks: readonly number[];
  /** A commit whose agent is compared with the current agent. */
  readonly before: string | undefined;
}

/** The network of this size gets every leader fault, and the earlier agent. */
const usual = 20;

interface Contender {
  readonly name: string;
  readonly bundle: string;
  readonly validators: number;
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
  const { before, networks } = settings;
  const { undisturbed, "leader killed": killed } = leaderFaults;
  const today = { name: "agent", bundle: "dist/agent.js" };
  const contenders = networks.map((validators): Contender => {
    const faults = validators === usual ? leaderFaults : { undisturbed, "leader killed": killed };
    return { ...today, validators, faults };
  });
  // Inject no leader faults for an earlier agent: some versions wait for a leader forever.
  if (before !== undefined)
    contenders.push({
      name: `agent of ${before}`,
      bundle: await buildEarlier(before),
      validators: usual,
      faults: { undisturbed },
    });
  const figures: Figure[] = [];
  for (const contender of contenders) {
    say(`${contender.name}, ${contender.validators} validators`);
    for (const [fault, changes] of await measureNetwork(contender, settings, controlPlane))
      figures.push(...figuresOf(contender, fault, changes));
  }
  return figures;
}

/** The stages of a change, each with its duration. */
const stages = {
  "slice to picture": ({ seen }) => seen,
  "picture to plan": ({ seen, planned }) => planned - seen,
  "plan to call": ({ planned, dialed }) => dialed - planned,
  "call to authenticated": ({ dialed, authenticated }) => authenticated - dialed,
} as const satisfies Readonly<Record<string, (connected: Connected) => number>>;

/** The times of each Core for one change. They share its delays, so together they are one sample. */
type Change = readonly Connected[];

function figuresOf(
  { name: of, validators: at }: Contender,
  fault: string,
  changes: readonly Change[],
): readonly Figure[] {
  const suffix = fault === "undisturbed" ? "" : `, ${fault}`;
  const connected = changes.flat();
  const slowest = changes.map((change) => Math.max(...change.map(({ authenticated }) => authenticated)));
  const figure = { part: "connect", of, at, unit: "s" };
  const parts = Object.entries(fault === "undisturbed" ? stages : {});
  return [
    { ...figure, what: `until all are connected${suffix}`, values: slowest },
    {
      ...figure,
      what: `change to connected${suffix}`,
      values: connected.map(({ authenticated }) => authenticated),
    },
    ...parts.map(([stage, read]) => ({ ...figure, what: stage, values: connected.map(read) })),
  ];
}

/** Returns the results by leader fault. */
async function measureNetwork(
  { bundle, faults, validators }: Contender,
  { changes }: ConnectSettings,
  controlPlane: string,
): Promise<ReadonlyMap<string, readonly Change[]>> {
  const server = await openServer(controlPlane, validators + changes + 1);
  const directory = await mkdtemp(join(tmpdir(), "bench-connect-"));
  const scene = new MovingValidators(server, directory, bundle);
  const taken = new Map<string, readonly Change[]>();
  try {
    await scene.start(validators, changes + 1);
    // The warm-up.
    await scene.move(validators + changes, 1);
    for (const [name, fault] of Object.entries(faults)) {
      const connected: Change[] = [];
      for (let change = 0; change < changes; change += 1) {
        await pass(1_000 + Math.random() * 1_000);
        const { except, end } = await fault(scene);
        connected.push(await scene.move(validators + change, taken.size + 1, except));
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
