import { setTimeout as pass } from "node:timers/promises";
import type { AuditLog } from "../../../testkit/api/control-plane/AuditLog.ts";
import { readServerMetrics } from "../../../testkit/api/control-plane/ServerMetrics.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { BenchServer } from "../server/openServer.ts";
import type { Contender } from "./Contender.ts";

export interface Load {
  /** Per second, for all candidates together. */
  readonly requests: number;
  readonly bytes: number;
}

export interface LoadOptions {
  readonly server: BenchServer;
  readonly audit: AuditLog;
  readonly lease: string;
  readonly candidates: number;
  readonly seconds: number;
}

/** Keeps the candidates' startup requests out of the measurement. */
const settling = 5_000;

/**
 * Measures the API server load of idle candidates in one process. Requests come from the server's audit log, and
 * response bytes from its metrics for Leases.
 */
export async function measureLoad(contender: Contender, options: LoadOptions): Promise<Load> {
  const { server, audit, lease, candidates, seconds } = options;
  const program = contender.start({ kubeconfig: server.kubeconfig, lease, identity: lease, candidates });
  const followed = new Set<string>();
  program.onLine((line) => followed.add((JSON.parse(line) as { readonly candidate: string }).candidate));
  try {
    await eventually("all candidates know a leader", 60_000, () => followed.size === candidates);
    await pass(settling);
    await audit.read();
    const before = await leaseBytes(server);
    const began = performance.now();
    await pass(seconds * 1000);
    const asked = (await audit.read()).filter(
      ({ resource, name }) => resource === "leases" && name === lease,
    );
    const lasted = (performance.now() - began) / 1000;
    return { requests: asked.length / lasted, bytes: ((await leaseBytes(server)) - before) / lasted };
  } finally {
    await program.stop();
  }
}

/** Bytes of Leases that the server has sent, its own included. */
export async function leaseBytes(server: BenchServer): Promise<number> {
  return (await readServerMetrics(server)).get("leases")?.bytes ?? 0;
}
