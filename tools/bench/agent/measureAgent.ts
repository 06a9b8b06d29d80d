import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import type { ApplierStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { kubeconfigText } from "../../../testkit/api/kubeconfigText.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { Figure } from "../../report/Figure.ts";
import { type BenchServer, openServer } from "../server/openServer.ts";
import { countSwaps, type Swaps } from "./countSwaps.ts";
import { measureAgentRest } from "./measureAgentRest.ts";
import { measureStarts } from "./measureStarts.ts";
import { measureRest, type Rest } from "./measureRest.ts";
import { agentProgram, bareNodeProgram, reloaderProgram } from "./programs.ts";
import { GrowingList } from "./GrowingList.ts";

/** Durations and repetitions, which are saved with the results. */
interface BenchSettings {
  /** How many of each program rest side by side. */
  readonly rounds: number;
  /** How long CPU time is measured. */
  readonly restSeconds: number;
  readonly starts: number;
  readonly swaps: number;
  readonly validators: number;
}

const part = "agent";

/** Milliseconds between starts, so that the programs do not hold each other up. */
const startEvery = 1_000;

const peer = "prometheus-config-reloader";

/** Compares the agent with prometheus-config-reloader: idle cost, and latency from a file swap to a call. */
export async function measureAgent(
  settings: BenchSettings,
  places: { readonly reloader: string; readonly controlPlane: string },
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const directory = await mkdtemp(join(tmpdir(), "bench-"));
  const servers: BenchServer[] = [];
  try {
    const first = await openServer(places.controlPlane, settings.validators);
    servers.push(first);
    say(`${settings.starts} starts of each, in turn`);
    const starts = await measureStarts(settings, first, join(directory, "starts"), places.reloader);
    while (servers.length < settings.rounds)
      servers.push(await openServer(places.controlPlane, settings.validators));
    say(`${settings.rounds} of each at rest for ${settings.restSeconds} s, side by side`);
    const rests = await measureRests(settings, servers, directory, places.reloader);
    const away = join(directory, "away");
    const nowhere = `https://127.0.0.1:${await freePort()}`;
    await writeFile(away, kubeconfigText({ url: nowhere, ca: first.ca, token: "-" }));
    say(`${settings.swaps} swaps of the mounted list`);
    const ours = await agentSwaps(settings, join(directory, "agent-swaps"), away);
    const theirs = await peerSwaps(settings, join(directory, "peer-swaps"), places.reloader);
    return [...starts, ...rests, ...swapFigures("agent", ours), ...swapFigures(peer, theirs)];
  } finally {
    for (const server of servers) await server.close();
    await rm(directory, { recursive: true, force: true });
  }
}

/** Runs each program once per server, side by side. Each server has a leader and an agent that is no candidate. */
async function measureRests(
  settings: BenchSettings,
  servers: readonly BenchServer[],
  directory: string,
  reloader: string,
): Promise<readonly Figure[]> {
  let starts = 0;
  const each = <T>(measure: (server: BenchServer, folder: string) => Promise<T>): Promise<T[]> =>
    Promise.all(
      servers.map(async (server) => {
        const turn = (starts += 1);
        await pass(turn * startEvery);
        return measure(server, join(directory, `rest${turn}`));
      }),
    );
  const [leaders, agents, peers, nodes] = await Promise.all([
    each((server, folder) => measureAgentRest(settings, server, folder, "leader")),
    each((server, folder) => measureAgentRest(settings, server, folder, "follower")),
    each((_server, folder) => peerAtRest(settings, folder, reloader)),
    each(() => nodeAtRest(settings)),
  ]);
  const values = [...agents, ...leaders].map(({ connections }) => connections);
  return [
    ...restFigures("agent", agents),
    ...restFigures("leader", leaders),
    ...restFigures(peer, peers),
    ...restFigures("bare Node", nodes),
    { part, what: "connections to the API server", of: "agent", unit: "", values },
  ];
}

async function peerAtRest(settings: BenchSettings, directory: string, binary: string): Promise<Rest> {
  const scene = await GrowingList.open(directory, settings.validators, 0);
  const port = await freePort();
  const program = reloaderProgram({ binary, directory, port, url: scene.reloadUrl });
  try {
    return await measureRest(program, `http://127.0.0.1:${port}/metrics`, settings.restSeconds);
  } finally {
    await program.stop();
    await scene.close();
  }
}

async function nodeAtRest({ restSeconds }: BenchSettings): Promise<Rest> {
  const port = await freePort();
  const program = await bareNodeProgram(port);
  try {
    return await measureRest(program, `http://127.0.0.1:${port}/`, restSeconds);
  } finally {
    await program.stop();
  }
}

async function agentSwaps(settings: BenchSettings, directory: string, kubeconfig: string): Promise<Swaps> {
  const scene = await GrowingList.open(directory, 2, settings.swaps);
  const healthPort = await freePort();
  const program = await agentProgram({ ...scene.own, kubeconfig, directory, healthPort, coreUrl: scene.url });
  try {
    await program.ready(`http://127.0.0.1:${healthPort}/readyz`);
    await scene.connected();
    await healthy(`http://127.0.0.1:${healthPort}/status`);
    return await countSwaps(
      settings.swaps,
      (round) => scene.add(round),
      () => scene.dials(),
    );
  } finally {
    await program.stop();
    await scene.close();
  }
}

/** Resolves once the agent finds its Core healthy. Until then, a swap must not trigger a call. */
async function healthy(url: string): Promise<void> {
  await eventually("Core is found healthy", 60_000, async () => {
    const { apply } = (await (await fetch(url)).json()) as { readonly apply: ApplierStatus };
    return apply.core.verdict === "healthy";
  });
}

async function peerSwaps(settings: BenchSettings, directory: string, binary: string): Promise<Swaps> {
  const scene = await GrowingList.open(directory, 2, settings.swaps);
  const port = await freePort();
  const program = reloaderProgram({ binary, directory, port, url: scene.reloadUrl });
  try {
    await program.ready(`http://127.0.0.1:${port}/metrics`);
    return await countSwaps(
      settings.swaps,
      (round) => scene.add(round),
      () => scene.reloads(),
    );
  } finally {
    await program.stop();
    await scene.close();
  }
}

function restFigures(of: string, rests: readonly Rest[]): Figure[] {
  const figure = (what: string, unit: string, read: (rest: Rest) => number): Figure => {
    return { part, what, of, unit, values: rests.map(read) };
  };
  return [
    figure("resident memory", "MB", ({ resident }) => resident),
    figure("anonymous memory", "MB", ({ anonymous }) => anonymous),
    figure("processor at rest", "millicores", ({ millicores }) => millicores),
  ];
}

function swapFigures(of: string, { took, missed }: Swaps): Figure[] {
  return [
    { part, what: "swap to call", of, unit: "ms", values: took },
    { part, what: "swaps without a call", of, unit: "", values: [missed] },
  ];
}
