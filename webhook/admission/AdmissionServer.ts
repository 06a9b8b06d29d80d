import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import type { Server } from "node:https";
import type { Readable } from "node:stream";
import { ConnectionBound } from "../../lib/runtime/serving/ConnectionBound.ts";
import { listenOnAnyFamily, withoutSchemas } from "../../lib/runtime/serving/fastifyServer.ts";
import type { AdmissionLimits } from "./admissionLimits.ts";
import { BodyBudget } from "./BodyBudget.ts";
import { type ReadBody, readBody } from "./readBody.ts";
import { type ReviewAnswer, ReviewHandler, type ReviewHandlerOptions } from "./ReviewHandler.ts";
import { UnreadBodyError } from "./UnreadBodyError.ts";

/** PEM. */
export interface ServingCertificate {
  readonly certificate: string;
  readonly privateKey: string;
}

export interface AdmissionServerOptions extends ReviewHandlerOptions {
  readonly host: string;
  /** 0 takes any free port. */
  readonly port: number;
  readonly limits: AdmissionLimits;
}

/** Milliseconds for a TLS handshake, the headers and a whole request; the chart makes the API server wait for 3 s. */
const handshakeTimeoutMs = 5_000;

const headersTimeoutMs = 5_000;

const requestTimeoutMs = 10_000;

/** Milliseconds between two checks for connections that are out of time. */
const timeoutIntervalMs = 1_000;

/** Seconds. The API server (seen on 1.37) retries after this, until its own timeout for the call. */
const retryAfterSeconds = 1;

/**
 * Longer than the 90 s after which the API server closes idle connections (Go's default transport): no race with it.
 */
const keepAliveTimeoutMs = 120_000;

type App = FastifyInstance<Server>;

/**
 * HTTPS for the API server: `POST /mutate` answers every AdmissionReview; other requests get a 4xx with the reason. No
 * handshake succeeds before there is a certificate. Any client may reach the port, so all input is bounded; beyond the
 * bounds, a review gets 503 and Retry-After.
 */
export class AdmissionServer {
  readonly #options: AdmissionServerOptions;
  readonly #handler: ReviewHandler;
  readonly #budget: BodyBudget;
  readonly #app: App;
  #draining = false;

  constructor(options: AdmissionServerOptions) {
    this.#options = options;
    this.#handler = new ReviewHandler(options);
    this.#budget = new BodyBudget(options.limits.inFlight);
    this.#app = this.#build();
    new ConnectionBound(options.limits.connections).guard(this.#app.server);
  }

  /** New connections use this certificate; open ones keep theirs. */
  setCertificate(certificate: ServingCertificate): void {
    this.#app.server.setSecureContext({
      cert: certificate.certificate,
      key: certificate.privateKey,
      minVersion: "TLSv1.2",
    });
  }

  /** Resolves with the port. */
  async listen(): Promise<number> {
    const { host, port } = this.#options;
    await listenOnAnyFamily(host, (address) => this.#app.listen({ host: address, port }));
    const address = this.#app.server.address();
    const bound = typeof address === "object" && address ? address.port : port;
    this.#options.log.info(
      { event: "http.listening", host, port: bound },
      `admission listens on port ${bound}`,
    );
    return bound;
  }

  /** From now on each response closes its connection, so that the API server calls another replica. */
  drain(): void {
    this.#draining = true;
  }

  /**
   * Accepts no more connections; resolves when every received request has its response. Ends requests that are still
   * incomplete after 5 s: a server that closes no longer checks their time (nodejs/node 63452).
   */
  async close(): Promise<void> {
    this.drain();
    const closed = new AbortController();
    const end = (): void => this.#app.server.closeAllConnections();
    void this.#options.clock.sleep(headersTimeoutMs, closed.signal).then(end, () => undefined);
    await this.#app.close();
    closed.abort();
  }

  #build(): App {
    const app: App = fastify({
      ...withoutSchemas,
      https: {
        minVersion: "TLSv1.2",
        handshakeTimeout: handshakeTimeoutMs,
        headersTimeout: headersTimeoutMs,
        connectionsCheckingInterval: timeoutIntervalMs,
      },
      keepAliveTimeout: keepAliveTimeoutMs,
      requestTimeout: requestTimeoutMs,
      // A request on an open connection still gets its response during close().
      return503OnClosing: false,
      forceCloseConnections: "idle",
      exposeHeadRoutes: false,
    });
    app.removeAllContentTypeParsers();
    app.addContentTypeParser("application/json", (request: FastifyRequest, payload: Readable) => {
      const { limits } = this.#options;
      return readBody(payload, { limits, budget: this.#budget, address: request.ip });
    });
    app.addHook("onSend", (_request, reply, _payload, done) => {
      if (this.#draining) reply.header("connection", "close");
      done();
    });
    app.post("/mutate", (request, reply) => send(reply, this.#mutate(request.body as ReadBody | undefined)));
    app.setNotFoundHandler((request, reply) => this.#notFound(request, reply));
    app.setErrorHandler((error, request, reply) =>
      request.is404 ? this.#notFound(request, reply) : this.#fail(error, reply),
    );
    return app;
  }

  #notFound({ url, method }: FastifyRequest, reply: FastifyReply): FastifyReply {
    if (url !== "/mutate") return send(reply, this.#handler.refuse("not-found", "the only path is /mutate"));
    const refusal = this.#handler.refuse("wrong-method", `the method must be POST, not ${method}`);
    return send(reply.header("allow", "POST"), refusal);
  }

  #mutate(read: ReadBody | undefined): ReviewAnswer {
    if (read && !read.ok) return this.#handler.refuse(read.reason, read.detail);
    return this.#handler.answer(read?.body);
  }

  #fail(error: unknown, reply: FastifyReply): FastifyReply {
    if (error instanceof UnreadBodyError)
      return send(reply, this.#handler.refuse(error.reason, error.message));
    const status = (error as { statusCode?: unknown }).statusCode;
    if (status === 415)
      return send(
        reply,
        this.#handler.refuse("wrong-content-type", "the content type must be application/json"),
      );
    this.#options.log.error(
      { event: "http.failed", err: error },
      "a request failed; its client gets status 500",
    );
    this.#options.metrics.refused("failed");
    return reply.code(500).send({ reason: "failed", message: "the webhook failed" });
  }
}

function send(reply: FastifyReply, { status, body }: ReviewAnswer): FastifyReply {
  if (status === 503) reply.header("retry-after", retryAfterSeconds);
  return reply.code(status).send(body);
}
