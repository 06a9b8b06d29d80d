import { freePort } from "../../../testkit/network/freePort.ts";
import type { Figure } from "../../report/Figure.ts";
import type { Program } from "../measure/Program.ts";
import type { BenchServer } from "../server/openServer.ts";
import { agentProgram, bareNodeProgram, reloaderProgram } from "./programs.ts";
import { GrowingList } from "./GrowingList.ts";

interface Starter {
  readonly of: string;
  /** Answers 200 once the program is ready. */
  readonly path: string;
  readonly start: (port: number) => Program | Promise<Program>;
  readonly values: number[];
}

/** Seconds from a program's start until it is ready. The programs take turns, so each has the machine to itself. */
export async function measureStarts(
  { starts, validators }: { readonly starts: number; readonly validators: number },
  { kubeconfig }: BenchServer,
  directory: string,
  binary: string,
): Promise<readonly Figure[]> {
  const scene = await GrowingList.open(directory, validators, 0);
  const place = { ...scene.own, kubeconfig, directory, coreUrl: scene.url };
  // An agent that is killed as the leader would keep the Lease from the next measurement.
  const agent = (healthPort: number) => agentProgram({ ...place, healthPort }, { CANDIDATE: "false" });
  const reloader = (port: number) => reloaderProgram({ binary, directory, port, url: scene.reloadUrl });
  const starters: readonly Starter[] = [
    { of: "agent", path: "/readyz", start: agent, values: [] },
    { of: "bare Node", path: "/", start: bareNodeProgram, values: [] },
    { of: "prometheus-config-reloader", path: "/metrics", start: reloader, values: [] },
  ];
  try {
    for (let round = 0; round < starts; round += 1)
      for (const { path, start, values } of starters) {
        const port = await freePort();
        const program = await start(port);
        try {
          values.push(await program.ready(`http://127.0.0.1:${port}${path}`));
        } finally {
          await program.stop("SIGKILL");
        }
      }
  } finally {
    await scene.close();
  }
  return starters.map(({ of, values }) => ({ part: "agent", what: "start to ready", of, unit: "s", values }));
}
