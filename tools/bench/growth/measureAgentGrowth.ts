import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { makeValidator } from "../../../test/agent/apply/makeValidator.ts";
import { freePort } from "../../../test/lab/stage/freePort.ts";
import { peersObjects } from "../../../test/lab/peersObjects.ts";
import { eventually } from "../../../test/lab/eventually.ts";
import { measureRest, type Rest } from "../agent/measureRest.ts";
import { agentProgram } from "../agent/programs.ts";
import { SwapScene } from "../agent/SwapScene.ts";
import { type BenchServer, openServer } from "../server/openServer.ts";

export interface GrowthSettings {
  /** Rounds for each number of validators. */
  readonly rounds: number;
  /** How long the webhook is under load. */
  readonly loadSeconds: number;
}

/** How long idle CPU time is measured. */
const restSeconds = 15;

export interface AgentGrowth {
  readonly validators: number;
  /** One entry per round. */
  readonly leader: readonly Rest[];
  readonly follower: readonly Rest[];
  /** Bytes of the ConfigMap's values, as published. */
  readonly document: number;
}

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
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
  // The API server's validator addresses differ from the scene's: extra Cores cover the last addresses.
  const scene = await SwapScene.open(directory, validators, Math.ceil(validators / 40) + 1);
  const { kubeconfig } = server;
  const shared = { kubeconfig, directory, coreUrl: scene.url, maxDialedPeers: 8 };
  const programs: Awaited<ReturnType<typeof agentProgram>>[] = [];
  const start = async (index: number): Promise<() => Promise<Rest>> => {
    const healthPort = await freePort();
    const program = await agentProgram({ ...shared, ...makeValidator(index), healthPort });
    programs.push(program);
    const url = `http://127.0.0.1:${healthPort}/readyz`;
    const ready = await program.ready(url);
    return async () => ({ ...(await measureRest(program, url, restSeconds)), ready });
  };
  try {
    const leader = await start(1);
    await eventually("the list is published", 90_000, async () => {
      const { data } = await readList(server);
      return data?.["peer_count"] === String(validators);
    });
    const follower = await start(2);
    const [one, other] = await Promise.all([leader(), follower()]);
    return { leader: one, follower: other };
  } finally {
    for (const program of programs) await program.stop();
    await scene.close();
  }
}

async function readList({ api }: BenchServer): Promise<ConfigMap> {
  return api.get<ConfigMap>(peersObjects.configMap, { signal: AbortSignal.timeout(10_000) });
}

async function documentBytes(server: BenchServer): Promise<number> {
  const values = Object.values((await readList(server)).data ?? {});
  return values.reduce((sum, value) => sum + Buffer.byteLength(value), 0);
}
