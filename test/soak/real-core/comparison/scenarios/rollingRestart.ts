import type { Comparison } from "../Comparison.ts";
import { ledgers, nextLedger, startCores } from "../cores.ts";
import { timeToConnect } from "../pairs.ts";
import { atMost, inEachRun, inSeconds, type BoundedRow } from "../../Row.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";
import { atClusterIp, type RoutedNetwork, type StableAddresses } from "../RoutedNetwork.ts";

/** Seconds. */
const limit = 40;

const connectSeconds = 10;

interface Restart {
  /** Seconds from the start of the new pod until it has all four peers. */
  readonly time: number;
  /** Ledgers that the others closed from its stop until it had caught up with them. */
  readonly missed: number;
}

/** The pod stops just after one ledger and starts just after the next, so every side misses at least that one. */
async function restart(network: RoutedNetwork, validator: ValidatorPod): Promise<Restart> {
  const others = network.validators.filter((other) => other !== validator);
  const last = await nextLedger(network);
  await validator.delete();
  await nextLedger(network, others);
  await validator.schedule();
  validator.start();
  let reached = 0;
  const [time] = await Promise.all([
    timeToConnect(network, limit, validator),
    network.until(`${validator.name} has caught up`, async () => {
      const [own = 0, ...theirs] = await ledgers([validator, ...others]);
      reached = own;
      return own >= Math.max(...theirs);
    }),
  ]);
  return { time, missed: reached - last };
}

/** Without `known`, the Cores have agents and know no peer. */
async function play(
  network: RoutedNetwork,
  known?: (sibling: StableAddresses) => string,
): Promise<readonly Restart[]> {
  await network.populate({
    count: 5,
    agents: known ? undefined : "auto",
    configure: (siblings) => ({ knownPeers: known ? siblings.map(known) : [] }),
  });
  for (const validator of network.validators) validator.startAgent();
  await startCores(network);
  await timeToConnect(network, limit);
  await network.pass(20);
  const restarts: Restart[] = [];
  for (const validator of network.validators) restarts.push(await restart(network, validator));
  return restarts;
}

type Runs = readonly (readonly Restart[])[];

/** The time of each run at this rank, from 0 for the fastest of its five restarts. */
function ranked(runs: Runs, rank: number): readonly number[] {
  return runs.map((run) => run.map(({ time }) => time).toSorted((a, b) => a - b)[rank] ?? Infinity);
}

const missed = (runs: Runs): readonly number[] =>
  runs.map((run) => run.reduce((sum, each) => sum + each.missed, 0));

function compare(against: string, agents: Runs, alone: Runs): readonly BoundedRow[] {
  const noMore = (ours: number, theirs: number): boolean => ours <= theirs;
  const time = (which: string, rank: number): BoundedRow => ({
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
      repeat("agents", (network) => play(network)),
      repeat("cluster-ips", (network) => play(network, atClusterIp)),
      repeat("dns-names", (network) => play(network, ({ dnsName }) => dnsName)),
    ]);
    const slowest = ranked(agents, 4);
    return [
      {
        measured: "all four peers, slowest of five",
        agents: inSeconds(slowest, limit),
        bound: atMost(slowest, connectSeconds, " s"),
      },
      ...compare("ClusterIPs", agents, clusterIps),
      ...compare("DNS names", agents, dnsNames),
    ];
  },
};
