import type { Comparison } from "../Comparison.ts";
import { ledgers, nextLedger, startCores } from "../cores.ts";
import { timeToConnect } from "../pairs.ts";
import { inEachRun, inSeconds, type Row } from "../Row.ts";
import type { StableAddresses, ValidatorPod } from "../ValidatorPod.ts";
import { atClusterIp, type World } from "../World.ts";

/** Seconds. */
const limit = 40;

interface Restart {
  /** Seconds from the start of the new pod until it has all four peers. */
  readonly time: number;
  /** Ledgers that the others closed from its stop until it had caught up with them. */
  readonly missed: number;
}

/** The pod stops just after one ledger and starts just after the next, so every side misses at least that one. */
async function restart(world: World, validator: ValidatorPod): Promise<Restart> {
  const others = world.validators.filter((other) => other !== validator);
  const last = await nextLedger(world);
  await validator.delete();
  await nextLedger(world, others);
  await validator.schedule();
  validator.start();
  let reached = 0;
  const [time] = await Promise.all([
    timeToConnect(world, limit, validator),
    world.until(`${validator.name} has caught up`, async () => {
      const [own = 0, ...theirs] = await ledgers([validator, ...others]);
      reached = own;
      return own >= Math.max(...theirs);
    }),
  ]);
  return { time, missed: reached - last };
}

/** Without `known`, the Cores have agents and know no peer. */
async function play(world: World, known?: (sibling: StableAddresses) => string): Promise<readonly Restart[]> {
  await world.populate({
    count: 5,
    agents: known ? undefined : "auto",
    configure: (siblings) => ({ knownPeers: known ? siblings.map(known) : [] }),
  });
  for (const validator of world.validators) validator.startAgent();
  await startCores(world);
  await timeToConnect(world, limit);
  await world.pass(20);
  const restarts: Restart[] = [];
  for (const validator of world.validators) restarts.push(await restart(world, validator));
  return restarts;
}

type Runs = readonly (readonly Restart[])[];

/** The time of each run at this rank, from 0 for the fastest of its five restarts. */
function ranked(runs: Runs, rank: number): readonly number[] {
  return runs.map((run) => run.map(({ time }) => time).toSorted((a, b) => a - b)[rank] ?? Infinity);
}

const missed = (runs: Runs): readonly number[] =>
  runs.map((run) => run.reduce((sum, each) => sum + each.missed, 0));

function compare(against: string, agents: Runs, alone: Runs): readonly Row[] {
  const noMore = (ours: number, theirs: number): boolean => ours <= theirs;
  const time = (which: string, rank: number): Row => ({
    measured: `all four peers, ${which} of five, against ${against}`,
    agents: inSeconds(ranked(agents, rank), limit),
    alone: inSeconds(ranked(alone, rank), limit),
    bound: { text: "no later", held: inEachRun(ranked(agents, rank), ranked(alone, rank), noMore) },
  });
  return [
    time("median", 2),
    time("slowest", 4),
    {
      measured: `ledgers missed by all five, against ${against}`,
      agents: missed(agents).join(", "),
      alone: missed(alone).join(", "),
      bound: { text: "no more", held: inEachRun(missed(agents), missed(alone), noMore) },
    },
  ];
}

export const rollingRestart: Comparison = {
  name: "rolling-restart",
  title: "five validators restart in turn on new IPs, against DNS names and ClusterIPs in KNOWN_PEERS",
  play: async (repeat) => {
    const [agents, clusterIps, dnsNames] = await Promise.all([
      repeat("agents", (world) => play(world)),
      repeat("cluster-ips", (world) => play(world, atClusterIp)),
      repeat("dns-names", (world) => play(world, ({ dnsName }) => dnsName)),
    ]);
    return [...compare("ClusterIPs", agents, clusterIps), ...compare("DNS names", agents, dnsNames)];
  },
};
