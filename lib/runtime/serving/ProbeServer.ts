import fastify from "fastify";
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteHandlerMethod } from "fastify";
import type { Registry } from "prom-client";
import type { Clock } from "../Clock.ts";
import type { Log } from "../Log.ts";
import { ConnectionBound } from "./ConnectionBound.ts";
import { listenOnAnyFamily, withoutSchemas } from "./fastifyServer.ts";
import { SharedRender } from "./SharedRender.ts";

export interface ProbeServerOptions {
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  readonly clock: Clock;
  readonly log: Log;
  readonly registry: Registry;
  /** Why the process should be restarted, one sentence for each reason; empty if it is alive. */
  readonly liveness: () => readonly string[];
  /** Why the process is not ready, one sentence for each reason; empty if it is ready. */
  readonly readiness: () => readonly string[];
  /** Why the metrics are out of date; `/metrics` then answers 503, as if the process were down. */
  readonly failure?: () => string | undefined;
  /** Answers a request that matches no route. By default, the answer is a 404 in plain text. */
  readonly notFound?: (request: FastifyRequest, reply: FastifyReply) => FastifyReply;
}

/** Maximum connections: enough for a kubelet, a Prometheus and some people. Any pod can open one. */
const connections = 64;
/** Requests per connection, which a client may send before it reads the first answer. */
const maxRequestsPerSocket = 100;
/** In bytes. The headers of a scrape take about 300. */
const maxHeaderSize = 4_096;
/** Milliseconds to receive a request's headers, and the whole request. */
const headersTimeoutMs = 3_000;
const requestTimeoutMs = 5_000;
/** Milliseconds before an idle connection is closed, for example if its client reads no answer. */
const connectionTimeoutMs = 30_000;
/** Milliseconds between two checks for expired connections. */
const connectionsCheckingIntervalMs = 1_000;

/** Answers 200, or 503 with a line for each problem. */
export function answerProbe(problems: readonly string[], reply: FastifyReply): FastifyReply {
  reply.type("text/plain; charset=utf-8");
  if (problems.length === 0) return reply.send("ok\n");
  return reply.code(503).send(`${problems.join("\n")}\n`);
}

function plainNotFound(_request: FastifyRequest, reply: FastifyReply): FastifyReply {
  return reply.code(404).send("not found\n");
}

/**
 * A program's read-only HTTP server: `/healthz` and `/readyz` for the kubelet (200, or 503 with the reasons) and
 * `/metrics` for Prometheus. Every pod in the cluster can reach it, so its resources are limited. Over the limit, the
 * client with the most connections loses one, and probes still get through.
 */
export class ProbeServer {
  readonly #options: ProbeServerOptions;
  readonly #app: FastifyInstance;

  constructor(options: ProbeServerOptions) {
    const { clock, failure, liveness, log, notFound = plainNotFound, readiness, registry } = options;
    this.#options = options;
    this.#app = fastify({
      ...withoutSchemas,
      requestTimeout: requestTimeoutMs,
      connectionTimeout: connectionTimeoutMs,
      maxRequestsPerSocket,
      forceCloseConnections: true,
      http: {
        maxHeaderSize,
        headersTimeout: headersTimeoutMs,
        connectionsCheckingInterval: connectionsCheckingIntervalMs,
      },
    });
    new ConnectionBound(connections).guard(this.#app.server);
    // No route takes a body. Fastify would parse it before its own 404, and a parse error would count as our failure.
    this.#app.addHook("onRequest", async (request, reply) =>
      request.is404 ? notFound(request, reply) : undefined,
    );
    this.#app.setErrorHandler((error, request, reply) => {
      log.error({ event: "http.failed", err: error, path: request.url }, "a request could not be answered");
      return reply.code(500).send({ error: "internal error" });
    });
    const metrics = new SharedRender(clock, () => registry.metrics());
    this.get("/healthz", (_request, reply) => answerProbe(liveness(), reply));
    this.get("/readyz", (_request, reply) => answerProbe(readiness(), reply));
    this.get("/metrics", async (_request, reply) => {
      const problem = failure?.();
      if (problem !== undefined) return answerProbe([problem], reply);
      return reply.type(registry.contentType).send(await metrics.get());
    });
  }

  /** Adds a route. Call it before `listen`. */
  get(path: string, handler: RouteHandlerMethod): void {
    this.#app.get(path, handler);
  }

  /** Resolves with the port once the server accepts requests. Rejects with Node's error if it can't listen. */
  async listen(): Promise<number> {
    const { host, log, port } = this.#options;
    await listenOnAnyFamily(host, (address) => this.#app.listen({ host: address, port }));
    const address = this.#app.server.address();
    const bound = typeof address === "object" && address ? address.port : port;
    log.info(
      { event: "http.listening", host, port: bound },
      `serving health and metrics on ${host}:${bound}`,
    );
    return bound;
  }

  /** Closes all connections. */
  async close(): Promise<void> {
    await this.#app.close();
  }
}
