import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { readAuditLog } from "./auditLog.ts";
import { ChaosCluster } from "./ChaosCluster.ts";
import { type ChaosFault, chaosFaults, type FaultContext } from "./chaosFaults.ts";
import { findLosses, checkCores } from "./findLosses.ts";
import { findPresences } from "./findPresences.ts";
import { checkWrites } from "./checkWrites.ts";
import { Restarter } from "./Restarter.ts";

export interface ChaosOptions {
  /** Folder of etcd and kube-apiserver. */
  readonly binaries: string;
  readonly faults: number;
  readonly seed: number;
  /** Runs each kind of fault once, instead of drawing faults by weight. */
  readonly eachOnce?: boolean;
  /** Multiplier for the pauses between faults. */
  readonly pace?: number;
  readonly say: (line: string) => void;
}

export interface ChaosOutcome {
  readonly kinds: ReadonlyMap<string, number>;
  /** Number of checked writes of the list and its copies. */
  readonly writes: number;
  /** Milliseconds from the last fault to recovery; undefined if the cluster never recovered. */
  readonly recovery: number | undefined;
  readonly violations: readonly string[];
}

/** In milliseconds: the pause between faults, and a fault's duration. */
const pauses = [800, 3_200] as const;

const shortest = 500;

const usuallyLongest = 8_000;

const pollInterval = 300;

/** Injects faults into a real cluster and reports violations. */
export async function runChaos(options: ChaosOptions): Promise<ChaosOutcome> {
  const directory = await mkdtemp(join(tmpdir(), "chaos-"));
  const cluster = await ChaosCluster.begin(options.binaries, directory);
  const random = new SeededRandom(options.seed);
  const restarter = new Restarter(cluster, random.fork());
  const watching = restarter.run(cluster.signal);
  try {
    let losses: readonly string[] = [];
    const well = async (): Promise<boolean> => {
      losses = await findLosses(cluster).catch((error: unknown) => [String(error)]);
      if (losses.length > 0) await systemClock.sleep(pollInterval, cluster.signal);
      return losses.length === 0;
    };
    await eventually("all is well at first", longPatience, well).catch((error: unknown) => {
      throw new Error(`nothing was mistreated yet, and ${losses.join("; ")}`, { cause: error });
    });
    const kinds = await injectFaults({ cluster, random, restarter }, options);
    options.say("the faults are over");
    const began = performance.now();
    const healed = await eventually("all is well again", longPatience, well).catch(() => false);
    const took = healed ? performance.now() - began : undefined;
    if (!healed) await well();
    const writes = await readAuditLog(join(cluster.control.running.directory, "audit.log"));
    const presences = findPresences(writes, cluster.asks);
    const violations = [
      ...restarter.crashes,
      ...losses,
      ...checkWrites(writes, presences),
      ...checkCores(cluster),
    ];
    return {
      kinds,
      writes: writes.filter(({ resource }) => resource === "configmaps").length,
      recovery: took,
      violations,
    };
  } finally {
    await cluster.close();
    await watching;
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function injectFaults(
  context: FaultContext,
  options: ChaosOptions,
): Promise<ReadonlyMap<string, number>> {
  const { cluster, random } = context;
  const kinds = new Map<string, number>();
  const ends: Promise<unknown>[] = [];
  const queue = options.eachOnce ? chaosFaults.map(([, draw]) => draw) : [];
  for (let count = 0; count < options.faults;) {
    await systemClock.sleep(random.integer(...pauses) * (options.pace ?? 1), cluster.signal);
    const fault = await (queue.shift() ?? drawKind(random))(context);
    if (!fault) continue;
    count += 1;
    kinds.set(fault.kind, (kinds.get(fault.kind) ?? 0) + 1);
    options.say(`${count}. ${fault.what}`);
    ends.push(befall(context, fault));
  }
  await Promise.allSettled(ends);
  for (const line of cluster.lines.values()) line.mend();
  await context.restarter.resumed();
  return kinds;
}

function drawKind(random: SeededRandom): (typeof chaosFaults)[number][1] {
  const total = chaosFaults.reduce((sum, [parts]) => sum + parts, 0);
  let left = random.next() * total;
  const drawn = chaosFaults.find(([parts]) => (left -= parts) < 0) ?? chaosFaults[0];
  if (!drawn) throw new RangeError("there are no faults");
  return drawn[1];
}

async function befall({ cluster, random }: FaultContext, fault: ChaosFault): Promise<void> {
  await fault.begin();
  if (!fault.end) return;
  await systemClock.sleep(random.integer(shortest, fault.longest ?? usuallyLongest), cluster.signal);
  await fault.end();
}
