import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { peersObjects } from "../../../test/lab/peersObjects.ts";
import { eventually } from "../../../test/lab/eventually.ts";
import { measureAgentRest } from "../agent/measureAgentRest.ts";
import type { Rest } from "../agent/measureRest.ts";
import { type BenchServer, openServer } from "../server/openServer.ts";

export interface GrowthSettings {
  /** Rounds for each number of validators. */
  readonly rounds: number;
  /** How long the webhook is under load. */
  readonly loadSeconds: number;
}

/** How long idle CPU time is measured: one whole discovery interval. */
const restSeconds = 30;

export interface AgentGrowth {
  readonly validators: number;
  /** One entry per round. */
  readonly leader: readonly Rest[];
  readonly follower: readonly Rest[];
  /** Bytes of the ConfigMap's values, as published. */
  readonly document: number;
}

/** Measures a leader and a follower with a healthy Core, on a kube-apiserver with a growing number of validators. */
export async function measureAgentGrowth(
  sizes: readonly number[],
  settings: GrowthSettings,
  controlPlane: string,
  say: (line: string) => void,
): Promise<readonly AgentGrowth[]> {
  const directory = await mkdtemp(join(tmpdir(), "bench-"));
  const server = await openServer(controlPlane, 0);
  const growth: AgentGrowth[] = [];
  try {
    let created = 0;
    for (const validators of sizes) {
      await server.fleet.create(validators, created);
      created = validators;
      const rounds: { readonly leader: Rest; readonly follower: Rest }[] = [];
      for (let round = 1; round <= settings.rounds; round += 1) {
        say(`${validators} validators, round ${round} of ${settings.rounds}`);
        const mount = join(directory, `${validators}-${round}`);
        rounds.push(await oneRound(server, mount, validators));
      }
      const leader = rounds.map((round) => round.leader);
      const follower = rounds.map((round) => round.follower);
      growth.push({ validators, leader, follower, document: await documentBytes(server) });
    }
  } finally {
    await server.close();
    await rm(directory, { recursive: true, force: true });
  }
  return growth;
}

async function oneRound(
  server: BenchServer,
  directory: string,
  validators: number,
): Promise<{ readonly leader: Rest; readonly follower: Rest }> {
  const settings = { restSeconds, validators, maxDialedPeers: 8 };
  // In a small fleet the follower is a candidate, too: the leader must hold the Lease from before its start to its end.
  const following = published(server, validators).then(() =>
    measureAgentRest(settings, server, join(directory, "follower"), "follower"),
  );
  const leading = measureAgentRest(settings, server, join(directory, "leader"), "leader", following);
  await Promise.allSettled([leading, following]);
  return { leader: await leading, follower: await following };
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
