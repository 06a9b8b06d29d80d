import type { ValidatorPod } from "../ValidatorPod.ts";
import type { RoutedNetwork } from "./RoutedNetwork.ts";

/** A validator's node id, and those of its Core's authenticated peers. */
export interface Seen {
  readonly name: string;
  readonly key: string;
  readonly peers: readonly string[];
}

/** Pairs count as connected only if both Cores say so: one that holds a dead socket says so alone. */
export function findMissingPairs(seen: readonly Seen[]): readonly string[] {
  return seen.flatMap((one, index) =>
    seen
      .slice(index + 1)
      .filter((other) => !(one.peers.includes(other.key) && other.peers.includes(one.key)))
      .map((other) => `${one.name}-${other.name}`),
  );
}

async function see({ core, name }: ValidatorPod): Promise<Seen> {
  const { inbound, outbound } = await core.peers();
  return { name, key: core.key, peers: [...inbound, ...outbound].map(({ id }) => id) };
}

export function seeAll({ validators }: RoutedNetwork): Promise<readonly Seen[]> {
  return Promise.all(validators.map(see));
}

async function missingPairs(network: RoutedNetwork): Promise<readonly string[]> {
  return findMissingPairs(await seeAll(network));
}

export async function countPairs(network: RoutedNetwork): Promise<number> {
  const { length } = network.validators;
  return (length * (length - 1)) / 2 - (await missingPairs(network)).length;
}

/** The seconds until all pairs are connected, or those of one validator. Infinity if not within `limit` seconds. */
export function timeToConnect(network: RoutedNetwork, limit: number, only?: ValidatorPod): Promise<number> {
  const counts = (pair: string): boolean => !only || pair.split("-").includes(only.name);
  return network.time(
    `${only?.name ?? "all"} connected`,
    limit,
    async () => !(await missingPairs(network)).some(counts),
  );
}

/** Polls every second for that many seconds, and resolves with the longest time for which a pair was missing. */
export async function longestGap(network: RoutedNetwork, seconds: number): Promise<number> {
  const now = (): number => performance.now() / 1_000;
  const end = now() + seconds;
  let since = new Map<string, number>();
  let longest = 0;
  for (; now() < end; await network.pass(1)) {
    const [missing, before] = [await missingPairs(network), since];
    for (const from of before.values()) longest = Math.max(longest, now() - from);
    since = new Map(missing.map((pair) => [pair, before.get(pair) ?? now()]));
    if (missing.join() !== [...before.keys()].join())
      network.note(`missing: ${missing.join(", ") || "none"}`);
  }
  return longest;
}
