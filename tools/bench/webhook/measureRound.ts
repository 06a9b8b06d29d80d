import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import type { Memory } from "../measure/proc.ts";
import type { RunningWebhook } from "./Contender.ts";
import { type LoadResult, runLoad } from "./runLoad.ts";

export interface Cell {
  readonly connections: number;
  /** The review's size, in KB. */
  readonly size: number;
  /** Milliseconds of CPU time per call. */
  readonly processor: number;
  readonly result: LoadResult;
}

export interface ContenderRound {
  readonly ready: number;
  readonly atRest: Memory;
  readonly afterLoad: Memory;
  readonly cells: readonly Cell[];
}

export interface LoadPlan {
  readonly loads: readonly Pick<Cell, "connections" | "size">[];
  /** A review by its size in KB. */
  readonly reviews: ReadonlyMap<number, Buffer>;
  /** The duration of each load. */
  readonly seconds: number;
}

const settling = 3_000;

/** Seconds of unmeasured calls: for a new process, until its code is compiled, and before each load. */
const warming = { process: 5, load: 0.5 };

/**
 * Measures newly started webhooks for one round: idle, under each load, and afterward. They take turns under each load,
 * so that background activity affects them all. Each round begins with another webhook, so that none always follows the
 * same load.
 */
export async function measureRound(
  webhooks: readonly RunningWebhook[],
  plan: LoadPlan,
  directory: string,
  round: number,
): Promise<readonly ContenderRound[]> {
  await pass(settling);
  const entrants = await Promise.all(
    webhooks.map(async (webhook) => ({
      webhook,
      atRest: await webhook.program.memory(),
      cells: [] as Cell[],
    })),
  );
  const loads = [...plan.reviews].flatMap(([size, review]) =>
    plan.loads
      .filter((load) => load.size === size)
      .map((load) => ({ ...load, review, seconds: plan.seconds })),
  );
  const first = round % entrants.length;
  const turns = [...entrants.slice(first), ...entrants.slice(0, first)];
  for (const load of loads.slice(0, 1))
    for (const { webhook } of turns)
      await measureCell(webhook, { ...load, connections: 8, seconds: warming.process }, directory);
  for (const load of loads)
    for (const { webhook, cells } of turns) cells.push(await measureCell(webhook, load, directory));
  await pass(settling);
  return Promise.all(
    entrants.map(async ({ webhook: { program, ready }, atRest, cells }) => {
      return { ready, atRest, afterLoad: await program.memory(), cells };
    }),
  );
}

async function measureCell(
  { program, target }: RunningWebhook,
  load: {
    readonly size: number;
    readonly review: Buffer;
    readonly connections: number;
    readonly seconds: number;
  },
  directory: string,
): Promise<Cell> {
  const { size, review, connections, seconds } = load;
  const [ca, body] = [join(directory, "ca.crt"), join(directory, "review.json")];
  await writeFile(ca, target.ca);
  await writeFile(body, review);
  const { port, path } = target;
  const before = await program.processorTime();
  const result = await runLoad({ port, path, ca, body, connections, warm: warming.load, seconds });
  const spent = (await program.processorTime()) - before;
  return { connections, size, processor: spent / result.allCalls, result };
}
