import { setTimeout as pass } from "node:timers/promises";
import { AuditLog } from "../../../testkit/api/control-plane/AuditLog.ts";
import type { Figure } from "../../report/Figure.ts";
import { type BenchServer, onServer } from "../server/openServer.ts";
import { type Contender, contenders } from "./Contender.ts";
import { leaseBytes, measureLoad } from "./measureLoad.ts";
import { measureTakeOvers } from "./measureTakeOvers.ts";

interface ElectionSettings {
  /** How long requests and bytes are counted. */
  readonly countSeconds: number;
  /** How many leaders are stopped with each signal, in batches of eight. */
  readonly tries: number;
  /** Also counts what idle candidates ask of the API server. */
  readonly all: boolean;
}

const part = "election";

const sizes = [3, 30, 100];

/** Seconds between two renewals of the API server's own Lease. */
const ownRenewal = 10;

/** Compares our election with client-go's: failover time, and the cost of idle candidates. */
export async function measureElection(
  { all, countSeconds, tries }: ElectionSettings,
  binaries: { readonly controlPlane: string; readonly peer: string },
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const { agent, peer } = contenders(binaries.peer);
  const audited = <T>(measure: (server: BenchServer) => Promise<T>): Promise<T> =>
    onServer(binaries.controlPlane, 0, measure, { auditPolicy: AuditLog.policy });
  const loads: Figure[] = [];
  if (all) {
    say(`${sizes.join(", ")} candidates at rest, side by side`);
    // A server counts the bytes of all Leases together, so each contender has its own.
    const sides = await audited((ours) =>
      audited((theirs) =>
        Promise.all([
          measureLoads("agent", agent, ours, countSeconds),
          measureLoads("client-go", peer, theirs, countSeconds),
        ]),
      ),
    );
    loads.push(...sides.flat());
  }
  say("taking over after SIGTERM and SIGKILL, side by side");
  const sides = await onServer(binaries.controlPlane, 0, ({ kubeconfig }) =>
    measureTakeOvers([agent, peer], { kubeconfig, tries }),
  );
  const takeOvers = ["agent", "client-go"].flatMap((of, side) =>
    Object.entries(sides[side] ?? {}).map(([signal, values]): Figure => {
      return { part, what: `after ${signal}`, of, unit: "s", values };
    }),
  );
  return [...loads, ...takeOvers];
}

async function measureLoads(
  of: string,
  contender: Contender,
  server: BenchServer,
  seconds: number,
): Promise<readonly Figure[]> {
  const own = await ownBytes(server);
  const audit = new AuditLog(server.directory);
  const figures: Figure[] = [];
  for (const candidates of sizes) {
    const options = { server, audit, lease: `rest-${candidates}`, candidates, seconds };
    const { requests, bytes } = await measureLoad(contender, options);
    figures.push(
      { part, what: `${candidates} candidates, requests`, of, unit: "/s", values: [requests] },
      { part, what: `${candidates} candidates, bytes`, of, unit: "B/s", values: [bytes - own] },
    );
  }
  return figures;
}

/** Bytes per second for the server's own Lease. */
async function ownBytes(server: BenchServer): Promise<number> {
  const before = await leaseBytes(server);
  await pass(ownRenewal * 1000);
  return ((await leaseBytes(server)) - before) / ownRenewal;
}
