import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { CoreRequest } from "../LocalCore.ts";

/** The parts of a Core's reported state that runs with real Cores need. */
export interface CoreState {
  /** Empty while Core boots. */
  readonly state: string;
  readonly ledger: number;
  /** Seconds. */
  readonly ledgerAgeSeconds: number;
  readonly authenticatedPeers: number;
}

interface Answer {
  readonly info?: {
    readonly state?: string;
    readonly ledger?: { readonly age?: number; readonly num?: number };
    readonly peers?: { readonly authenticated_count?: number };
  };
}

/** Reads Core's answer to `/info`. An empty one reads like that of a Core that boots. */
export function readState(body: string): CoreState {
  const { info } = JSON.parse(body || "{}") as Answer;
  return {
    state: info?.state ?? "",
    ledger: info?.ledger?.num ?? 0,
    ledgerAgeSeconds: info?.ledger?.age ?? Infinity,
    authenticatedPeers: info?.peers?.authenticated_count ?? 0,
  };
}

export interface RecordedRequest extends CoreRequest {
  /** Milliseconds of performance.now(). */
  readonly at: number;
}

interface CoreRecorderOptions {
  /** The port on 127.0.0.1 that the agent sends requests to. */
  readonly port: number;
  /** Core's admin HTTP port. */
  readonly corePort: number;
  /** Accepts config-reloads in Core's place: no released Core has the command. */
  readonly acceptsReloads?: boolean;
}

/** Milliseconds that Core may take; the agent's own deadline is shorter. */
const patience = 10_000;

/**
 * A proxy between an agent and its Core's admin HTTP. It forwards all requests, and records the agent's commands with
 * Core's state at the time. A dial is redundant, and makes Core log an error, if the peer was in the last `/peers`
 * response that the agent saw.
 */
export class CoreRecorder {
  readonly requests: RecordedRequest[] = [];
  readonly #options: CoreRecorderOptions;
  readonly #core: string;
  #server: Server | undefined;
  #lastPeers = "";
  #askedAt = -Infinity;

  constructor(options: CoreRecorderOptions) {
    this.#options = options;
    this.#core = `http://127.0.0.1:${options.corePort}`;
  }

  /** The time of the agent's last request, in milliseconds of performance.now(). */
  get askedAt(): number {
    return this.#askedAt;
  }

  async open(): Promise<void> {
    const server = createServer((request, response) => {
      // Act like a Core that exits in the middle of a response.
      this.#handle(request, response).catch(() => response.destroy());
    });
    server.listen(this.#options.port, "127.0.0.1");
    await once(server, "listening");
    this.#server = server;
  }

  /** Stops listening, as a stopped Core does. */
  async close(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (!server) return;
    const closed = once(server, "close");
    server.close();
    server.closeAllConnections();
    await closed;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = request.url ?? "/";
    this.#askedAt = performance.now();
    await this.#record(target);
    if (this.#options.acceptsReloads && isReload(target)) {
      response.writeHead(200, { "content-type": "text/plain", connection: "close" });
      response.end("reloaded");
      return;
    }
    const answer = await this.#ask(target);
    const body = await answer.text();
    if (target.startsWith("/peers")) this.#lastPeers = body;
    response.writeHead(answer.status, {
      "content-type": answer.headers.get("content-type") ?? "text/plain",
      connection: "close",
    });
    response.end(body);
  }

  async #record(target: string): Promise<void> {
    const { pathname, searchParams } = new URL(target, this.#core);
    const at = performance.now();
    if (pathname === "/connect") {
      const peer = `"${searchParams.get("peer")}:${searchParams.get("port")}"`;
      const complaint = this.#lastPeers.includes(peer) ? { complaint: `${peer} was connected` } : {};
      const unknown = { state: "", ledger: NaN, ledgerAgeSeconds: NaN, authenticatedPeers: NaN };
      this.requests.push({ at, target, ...unknown, ...complaint });
    } else if (isReload(target)) {
      const info = await this.#ask("/info");
      this.requests.push({ at, target, ...readState(await info.text()) });
    }
  }

  async #ask(target: string): Promise<Response> {
    return fetch(this.#core + target, { signal: AbortSignal.timeout(patience), redirect: "manual" });
  }
}

function isReload(target: string): boolean {
  return target.includes("config-reload");
}
