import { type IncomingMessage, request as startPlain } from "node:http";
import { Agent, type RequestOptions, request as startSecure } from "node:https";
import { afterTurn } from "../../runtime/Clock.ts";
import { tlsOptions } from "./tlsOptions.ts";
import type { Transport, TransportRequest, TransportResponse, TransportTarget } from "./Transport.ts";

/** HTTP/1.1 with keep-alive, for servers and proxies without HTTP/2. */
export class Http1Transport implements Transport {
  readonly #target: TransportTarget;
  #agent: Agent;
  /** Their connections close after the requests in flight. */
  readonly #retired = new Set<Agent>();

  constructor(target: TransportTarget) {
    this.#target = target;
    this.#agent = newAgent(target);
  }

  async send(request: TransportRequest, signal: AbortSignal): Promise<TransportResponse> {
    // By the end of the turn, the agent has taken the connection back.
    const onClose = (): void => afterTurn(() => this.#prune());
    return sendHttp1(this.#target.server, request, { agent: this.#agent, signal }, onClose);
  }

  /** The connection that did not answer closes with its request. Idle connections may be dead too. */
  checkConnection(): void {
    this.retire();
    this.#agent = newAgent(this.#target);
  }

  retire(): void {
    this.#retired.add(this.#agent);
    this.#prune();
  }

  close(): void {
    for (const agent of [this.#agent, ...this.#retired]) agent.destroy();
  }

  open(): boolean {
    return [this.#agent, ...this.#retired].some(isOpen);
  }

  #prune(): void {
    for (const agent of this.#retired) {
      for (const sockets of Object.values(agent.freeSockets)) sockets?.forEach((socket) => socket.destroy());
      if (!isOpen(agent)) this.#retired.delete(agent);
    }
  }
}

/** Sends one request. `options` say how to connect, and `onClose` is called when the exchange is over. */
export function sendHttp1(
  server: URL,
  { method, path, headers, body }: TransportRequest,
  options: RequestOptions,
  onClose: () => void = () => undefined,
): Promise<TransportResponse> {
  const [start, usualPort] = server.protocol === "http:" ? [startPlain, 80] : [startSecure, 443];
  return new Promise((resolve, reject) => {
    const outgoing = start(
      { ...options, host: hostOf(server), port: server.port || usualPort, method, path, headers },
      (incoming: IncomingMessage) => {
        // The reader of the body sees its error. Without a reader, the error must not end the process.
        incoming.on("error", () => undefined);
        resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body: incoming });
      },
    );
    outgoing.on("error", reject);
    outgoing.on("close", onClose);
    outgoing.end(body);
  });
}

function isOpen({ freeSockets, sockets }: Agent): boolean {
  return Object.keys(freeSockets).length + Object.keys(sockets).length > 0;
}

function newAgent({ tls }: TransportTarget): Agent {
  return new Agent({
    ...tlsOptions(tls),
    keepAlive: true,
    keepAliveMsecs: 30_000,
    maxSockets: 64,
    maxFreeSockets: 2,
  });
}

function hostOf(server: URL): string {
  return server.hostname.replace(/^\[|\]$/g, "");
}
