import { makeCoreIdentity } from "../../../../../testkit/core/real/coreConfiguration.ts";
import type { Comparison } from "../Comparison.ts";
import { drops, nextLedger, slotsFill, startCores } from "../cores.ts";
import { longestGap, timeToConnect } from "../pairs.ts";
import { atMost, inSeconds, type BoundedRow } from "../../Row.ts";
import { atClusterIp, type Population, type RoutedNetwork } from "../RoutedNetwork.ts";

const outOfSyncSeconds = 240;

/** Until an agent replaces a connection that Core has dropped at random. Core never drops one that it prefers. */
const reconnectSeconds = 15;

const slots = 3;

interface Side extends Pick<Population, "advertised" | "agents"> {
  /** Whether the Cores also prefer each other's keys. */
  readonly keys?: boolean;
}

interface Result {
  /** Seconds. */
  readonly gap: number;
  /** The peers that Cores dropped at random because they were out of sync. */
  readonly randomDrops: number;
  readonly drops: readonly number[];
}

/**
 * PREFERRED_PEERS is what Core makes of the ADDRESS of each validator of its own home domain (Config.cpp, v27.1.0).
 * Agents start first, so that they dial before Core does.
 */
async function play(network: RoutedNetwork, { keys, ...side }: Side): Promise<Result> {
  const outsider = makeCoreIdentity("outsider");
  await network.populate({
    ...side,
    count: 3,
    publicPeers: slots + 2,
    needs: outsider,
    configure: (siblings) => ({
      outboundSlots: slots,
      preferredPeers: siblings.map(atClusterIp),
      ...(keys && { preferredKeys: siblings.map(({ publicKey }) => publicKey) }),
    }),
  });
  const { validators } = network;
  await network.startCaller();
  const voter = await network.startCaller(outsider);
  for (const validator of validators) validator.startAgent();
  await network.pass(10);
  await startCores(network);
  await timeToConnect(network, 60);
  await slotsFill(network, slots);
  await nextLedger(network);
  await voter.stop();
  await network.until("all are out of sync", async () => {
    const all = await Promise.all(validators.map(({ core }) => core.info()));
    return all.every(({ state }) => state !== "Synced!");
  });
  const gap = await longestGap(network, outOfSyncSeconds);
  const random = await Promise.all(
    validators.map(({ core }) => core.logged(/Dropping peer .*random disconnect/)),
  );
  if (random.flat().length === 0) throw new Error("no Core dropped a peer at random");
  return { gap, randomDrops: random.flat().length, drops: await drops(network) };
}

export const preferredByAddress: Comparison = {
  name: "preferred-address",
  title: "three validators with 3 slots prefer each other's ClusterIPs, and are out of sync for four minutes",
  play: async (repeat) => {
    const [unknown, advertised, byKeys, alone] = await Promise.all([
      repeat("agents", (network) => play(network, { agents: "auto" })),
      repeat("advertised", (network) => play(network, { agents: "auto", advertised: true })),
      repeat("keys", (network) => play(network, { agents: "never", keys: true })),
      repeat("alone", (network) => play(network, { agents: undefined })),
    ]);
    const row = (measured: string, results: readonly Result[], mostSeconds: number): BoundedRow => {
      const gaps = results.map(({ gap }) => gap);
      const bound = atMost(gaps, mostSeconds, " s");
      return { measured, agents: inSeconds(gaps), alone: inSeconds(alone.map(({ gap }) => gap)), bound };
    };
    return [
      row("longest that a pair is missing", unknown, reconnectSeconds),
      row("the same if they advertise those addresses", advertised, 0),
      row("the same with PREFERRED_PEER_KEYS and no drops", byKeys, 0),
    ];
  },
};
