import { AuditLog } from "../../../testkit/api/control-plane/AuditLog.ts";
import { readServerMetrics } from "../../../testkit/api/control-plane/ServerMetrics.ts";
import { callServer } from "../../../testkit/api/control-plane/callServer.ts";
import type { BenchServer } from "../server/openServer.ts";

/** The API server's counters at one moment. */
interface Reading {
  /** `performance.now()`. */
  readonly at: number;
  /** Requests from agents. */
  readonly requests: number;
  /** Requests for ConfigMaps; almost none at rest. */
  readonly listRequests: number;
  /** Sent for Leases, the server's own included. */
  readonly leaseBytes: number;
  /** Bytes sent for all other requests from agents. */
  readonly otherBytes: number;
  /** Milliseconds of its processor time. */
  readonly processor: number;
  /** Bytes. */
  readonly resident: number;
}

const others = ["stellarnodes", "endpointslices", "namespaces", "configmaps", "events"];

/** Reads requests from an API server's audit log, and bytes, CPU time and memory from its metrics. */
export class ServerMeter {
  readonly #server: BenchServer;
  readonly #audit: AuditLog;
  #requests = 0;
  #listRequests = 0;

  constructor(server: BenchServer) {
    this.#server = server;
    this.#audit = new AuditLog(server.directory);
  }

  async read(): Promise<Reading> {
    const asked = (await this.#audit.read()).filter(({ user, verb, resource }) => {
      const ofAgents = resource === "leases" || others.includes(resource);
      // The bench itself creates validators and changes slices.
      return user === "admin" && ofAgents && verb !== "create" && !isChange(verb, resource);
    });
    this.#requests += asked.length;
    this.#listRequests += asked.filter(({ resource }) => resource === "configmaps").length;
    const counts = await readServerMetrics(this.#server);
    const bytes = (resource: string): number => counts.get(resource)?.bytes ?? 0;
    return {
      at: performance.now(),
      requests: this.#requests,
      listRequests: this.#listRequests,
      leaseBytes: bytes("leases"),
      otherBytes: others.reduce((sum, resource) => sum + bytes(resource), 0),
      ...(await this.#process()),
    };
  }

  async #process(): Promise<Pick<Reading, "processor" | "resident">> {
    const { text } = await callServer({ ...this.#server, method: "GET", path: "/metrics" });
    const gauge = (name: string): number => Number(new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1]);
    return {
      processor: gauge("process_cpu_seconds_total") * 1000,
      resident: gauge("process_resident_memory_bytes"),
    };
  }
}

function isChange(verb: string, resource: string): boolean {
  return verb === "patch" && resource === "endpointslices";
}

export interface Rates {
  /** Per second. */
  readonly requests: number;
  /** Per second, without the server's own Lease. */
  readonly bytes: number;
  /** Per second, without any Lease. */
  readonly otherBytes: number;
  /** Thousandths of a processor. */
  readonly millicores: number;
}

/** What the server did between two readings; `ownBytes` a second are its own Lease's. */
export function rates(from: Reading, to: Reading, ownBytes: number): Rates {
  const seconds = (to.at - from.at) / 1000;
  const leases = (to.leaseBytes - from.leaseBytes) / seconds - ownBytes;
  const otherBytes = (to.otherBytes - from.otherBytes) / seconds;
  return {
    requests: (to.requests - from.requests) / seconds,
    bytes: leases + otherBytes,
    otherBytes,
    millicores: (to.processor - from.processor) / seconds,
  };
}
