import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { RunningAgent } from "../../../testkit/programs/RunningAgent.ts";
import { NumberedValidators } from "../../../testkit/cluster/NumberedValidators.ts";
import { podObject } from "../../../testkit/fixtures/statusObservation.ts";
import { FakeCore } from "../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../testkit/api/memory/MemoryApiServer.ts";
import { openPeersObjects } from "../../../testkit/api/memory/openNamespace.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { Figure } from "../../report/Figure.ts";

/** Validators, each with an agent. */
const count = 300;

const starts = 10;

interface Run {
  readonly seconds: number;
  /** Peak resident memory, in MB. */
  readonly memory: number;
}

/** Runs the CLI until it exits. */
async function run(args: readonly string[], environment: Readonly<Record<string, string>>): Promise<Run> {
  const began = performance.now();
  const child = spawn(process.execPath, ["dist/cli.js", ...args], { env: environment, stdio: "ignore" });
  const ended = once(child, "exit").then(() => true);
  let peak = 0;
  do {
    const status = await readFile(`/proc/${child.pid}/status`, "utf8").catch(() => "");
    peak = Math.max(peak, Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0));
  } while (!(await Promise.race([ended, pass(5, false)])));
  return { seconds: (performance.now() - began) / 1_000, memory: (peak * 1_024) / 1e6 };
}

/** The status that an agent with a Core reports once it sees all validators. */
async function learnStatus(api: MemoryApi, fleet: NumberedValidators): Promise<unknown> {
  const address = `${fleet.address(0, 0)}:11625`;
  const passphrase = knownPassphrases.get("testnet") ?? "";
  const core = new FakeCore({ clock, network: new FakeNetwork(), name: "v0", address, passphrase });
  await core.start();
  const agent = new RunningAgent({
    api: Object.assign(api, { close: () => undefined }),
    identity: "validators/v0-0/uid-0",
    peers: "stellar-system",
    environment: { CORE_URL: core.url, POD_IP: fleet.address(0, 0) },
  });
  try {
    return await eventually("the agent sees all", 60_000, () => {
      const status = agent.status();
      return status.apply.peers.length === count - 1 && status;
    });
  } finally {
    await agent.stop();
    await core.stop();
  }
}

/** Measures the CLI process: startup only, and `status` on an in-memory fleet in which every agent responds. */
export async function measureCli({ rounds }: { readonly rounds: number }): Promise<readonly Figure[]> {
  const api = new MemoryApi({ clock });
  const fleet = new NumberedValidators(api, "validators");
  await openPeersObjects(api, "validators");
  await fleet.create(count);
  const { signal } = new AbortController();
  for (let index = 0; index < count; index += 1)
    await api.create({ ...podObject(`v${index}-0`, true), spec: { containers: [] } }, { signal });
  const document = await learnStatus(api, fleet);
  let asked = 0;
  const server = await MemoryApiServer.start({
    api,
    pods: {
      proxy: () => {
        asked += 1;
        return Promise.resolve({ status: 200, document });
      },
    },
  });
  const directory = await mkdtemp(join(tmpdir(), "bench-cli-"));
  const environment = { KUBECONFIG: join(directory, "kubeconfig") };
  try {
    await writeFile(environment.KUBECONFIG, server.kubeconfig("admin"));
    const [version, status]: [Run[], Run[]] = [[], []];
    // The warm-up, for the file cache and the server in this process.
    await run(["status"], environment);
    asked = 0;
    for (let round = 0; round < starts; round += 1) version.push(await run(["--help"], environment));
    for (let round = 0; round < rounds; round += 1) status.push(await run(["status"], environment));
    if (asked !== count * rounds) throw new Error(`${asked} agents were asked, not ${count * rounds}`);
    const figure = { part: "cli", of: "cli" } as const;
    const all = { ...figure, at: count };
    return [
      { ...figure, what: "start", unit: "s", values: version.map(({ seconds }) => seconds) },
      { ...all, what: "status", unit: "s", values: status.map(({ seconds }) => seconds) },
      {
        ...all,
        what: "peak resident memory of status",
        unit: "MB",
        values: status.map(({ memory }) => memory),
      },
    ];
  } finally {
    await server.close();
    await rm(directory, { recursive: true, force: true });
  }
}
