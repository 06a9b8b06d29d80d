import { setTimeout as pass } from "node:timers/promises";
import { eventually } from "../../../testkit/time/eventually.ts";
import { Program } from "../measure/Program.ts";
import { rates, type Rates } from "./ServerMeter.ts";
import type { CrowdOptions } from "./measureCrowd.ts";

/** GETs per period. Two cores can serve about twice as many. */
const most = 5_000;
const period = 30_000;

export interface Plain {
  /** Pods that were run. */
  readonly pods: number;
  /** Scaled up from the pods that ran to the whole fleet. */
  readonly rest: readonly Rates[];
}

/** Measures the plain pattern: each pod lists the validators and gets each one every 30 s. */
export async function measurePlain(scene: CrowdOptions): Promise<Plain> {
  const { server, meter, ownBytes, agents } = scene;
  const pods = Math.max(1, Math.min(agents, Math.floor(most / agents)));
  const flags = [`--kubeconfig=${server.kubeconfig}`, `--count=${pods}`];
  const program = new Program(process.execPath, ["tools/bench/pollers/main.ts", ...flags], {});
  const took: number[] = [];
  program.onLine((line) => took.push((JSON.parse(line) as { readonly seconds: number }).seconds));
  try {
    // The pods start evenly over a period, so the load is steady once the first has finished.
    await eventually("a pod has polled once", 120_000, () => took.length > 0);
    const from = await meter.read();
    await pass(period);
    const rest = [times(rates(from, await meter.read(), ownBytes), agents / pods)];
    if (Math.max(...took) > period / 1000)
      throw new Error(`a poll took ${Math.max(...took)} s, longer than its period`);
    return { pods, rest };
  } finally {
    await program.stop("SIGKILL");
  }
}

/** The pattern has no Lease: all that the server sends for Leases is its own. */
function times({ requests, otherBytes, millicores }: Rates, factor: number): Rates {
  return {
    requests: requests * factor,
    bytes: otherBytes * factor,
    otherBytes: otherBytes * factor,
    millicores: millicores * factor,
  };
}
