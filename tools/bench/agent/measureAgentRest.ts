import assert from "node:assert/strict";
import { freePort } from "../../../testkit/network/freePort.ts";
import type { BenchServer } from "../server/openServer.ts";
import { measureRest, type Rest } from "./measureRest.ts";
import { agentProgram } from "./programs.ts";
import { GrowingList } from "./GrowingList.ts";

interface RestSettings {
  /** How long CPU time is measured. */
  readonly restSeconds: number;
  /** How many the server has. */
  readonly validators: number;
  readonly maxDialedPeers?: number;
}

/**
 * Measures one agent beside its own healthy Core. The leader is the fleet's first candidate, the follower its last
 * validator in that order. Rejects if the agent was not at rest in its role. The agent runs until `hold` settles.
 */
export async function measureAgentRest(
  { restSeconds, validators, maxDialedPeers }: RestSettings,
  { fleet, kubeconfig, port }: BenchServer,
  directory: string,
  role: "leader" | "follower",
  hold?: Promise<unknown>,
): Promise<Rest & { readonly connections: number }> {
  const pod = fleet.pods(validators).at(role === "leader" ? 0 : -1) ?? "";
  const list = await GrowingList.open(directory, validators, 0, Number(/\d+/.exec(pod)?.[0]));
  const healthPort = await freePort();
  const place = { kubeconfig, directory, healthPort, coreUrl: list.url, maxDialedPeers };
  const program = await agentProgram({ ...list.own, ...place });
  const events: string[] = [];
  program.onLine((line) => events.push((JSON.parse(line) as { readonly event: string }).event));
  try {
    const rest = await measureRest(program, `http://127.0.0.1:${healthPort}/readyz`, restSeconds);
    const wanted = ["core.healthy", ...(role === "leader" ? ["leader.acquired"] : []), "peers.confirmed"];
    const relevant = /^(core.healthy|leader.(acquired|lost)|peers.(confirmed|usurping))$/;
    assert.deepEqual(
      events.filter((event) => relevant.test(event)).toSorted(),
      wanted,
      `the ${role} was not at rest: ${events.join()}`,
    );
    const connections = await program.connectionsTo(port);
    await hold;
    return { ...rest, connections };
  } finally {
    await program.stop();
    await list.close();
  }
}
