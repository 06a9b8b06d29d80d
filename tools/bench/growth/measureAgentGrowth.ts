import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { measureAgentRest } from "../agent/measureAgentRest.ts";
import type { Rest } from "../agent/measureRest.ts";
import { type BenchServer, openServer } from "../server/openServer.ts";

/** How long idle CPU time is measured: one whole discovery interval. */
const restSeconds = 30;

export interface AgentGrowth {
  readonly validators: number;
  readonly leader: Rest;
  readonly followers: readonly Rest[];
  /** Bytes of the ConfigMap's values, as published. */
  readonly document: number;
}

/** Milliseconds between two starts, so that agents do not hold each other up. */
const startEvery = 3_000;

/** Measures a leader and `rounds` followers with healthy Cores for each size, side by side on a server each. */
export async function measureAgentGrowth(
  { lists: sizes, rounds }: { readonly lists: readonly number[]; readonly rounds: number },
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly AgentGrowth[]> {
  const servers = new Map<number, BenchServer>();
  try {
    for (const validators of sizes) {
      say(`a server with ${validators} validators`);
      servers.set(validators, await openServer(controlPlane, validators));
    }
    say(`a leader and ${rounds} followers at rest on each`);
    const measuring = [...servers].map(async ([validators, server], index) => {
      await pass((index * startEvery) / sizes.length);
      return measureSize(server, validators, rounds);
    });
    await Promise.allSettled(measuring);
    return await Promise.all(measuring);
  } finally {
    for (const server of servers.values()) await server.close();
  }
}

async function measureSize(server: BenchServer, validators: number, rounds: number): Promise<AgentGrowth> {
  const { directory } = server;
  const settings = { restSeconds, validators, maxDialedPeers: 8 };
  const listed = published(server, validators);
  const following = Array.from({ length: rounds }, async (_, round) => {
    await listed;
    await pass(round * startEvery);
    return measureAgentRest(settings, server, join(directory, `follower${round}`), "follower");
  });
  // In a small fleet the followers are candidates, too: the leader must hold the Lease from before their start to their end.
  const followed = Promise.allSettled(following);
  const leading = measureAgentRest(settings, server, join(directory, "leader"), "leader", followed);
  await Promise.allSettled([leading, followed]);
  return {
    validators,
    leader: await leading,
    followers: await Promise.all(following),
    document: await documentBytes(server),
  };
}

async function published(server: BenchServer, validators: number): Promise<void> {
  await eventually("an agent leads, and the list is complete", 90_000, async () => {
    const { spec } = await server.api.get<Lease>(peersObjects.lease, { signal: AbortSignal.timeout(10_000) });
    return (
      Boolean(spec?.holderIdentity) && (await readList(server)).data?.["peer_count"] === String(validators)
    );
  });
}

async function readList({ api }: BenchServer): Promise<ConfigMap> {
  return api.get<ConfigMap>(peersObjects.configMap, { signal: AbortSignal.timeout(10_000) });
}

async function documentBytes(server: BenchServer): Promise<number> {
  const values = Object.values((await readList(server)).data ?? {});
  return values.reduce((sum, value) => sum + Buffer.byteLength(value), 0);
}
