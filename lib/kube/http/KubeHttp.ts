import type { Agent } from "node:http";
import type { Clock } from "../../runtime/Clock.ts";
import { DeadlineError, withDeadline } from "../../runtime/withDeadline.ts";
import { ApiError } from "../ApiError.ts";
import type { CallOptions } from "../KubeApi.ts";
import type { KubeConnection, KubeCredentials } from "../KubeConnection.ts";
import { sendHttp1 } from "./Http1Transport.ts";
import { throwIfCut } from "./Http2Transport.ts";
import { KubeTransport } from "./KubeTransport.ts";
import { type AnswerBounds, objectBounds, readBody } from "./readBody.ts";
import { retryDelay } from "./retryDelay.ts";
import { statusError, transportError } from "./statusError.ts";
import { tlsOptions } from "./tlsOptions.ts";
import type { TransportRequest, TransportResponse } from "./Transport.ts";

export interface KubeRequest {
  readonly method: TransportRequest["method"];
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly accept?: string;
  readonly contentType?: string;
  readonly body?: unknown;
  /** Replaces the client's. */
  readonly retryBudget?: number;
}

export interface KubeHttpOptions {
  readonly connection: KubeConnection;
  readonly clock: Clock;
  readonly userAgent?: string;
  /**
   * Milliseconds that a call may spend waiting to retry (see retryDelay); each attempt has its own deadline. None by
   * default: a loop backs off by itself and obeys Retry-After, and must know meanwhile that its call has failed.
   */
  readonly retryBudget?: number;
  /** Milliseconds for each attempt, in place of the deadline that its caller chose. */
  readonly requestTimeout?: number | undefined;
  /** Called before each wait for a retry, with its length in milliseconds. */
  readonly onRetry?: (error: ApiError, delay: number) => void;
  /** Called for each request with its verb and the answer's status, or `none` without an answer. */
  readonly onAnswered?: (verb: string, code: string) => void;
}

/** One attempt at a call. */
interface Attempt {
  readonly request: KubeRequest;
  readonly credentials: KubeCredentials;
  readonly signal: AbortSignal;
}

export const defaultDeadlineMs = 10_000;

const refusalBounds = { bytes: 2 * 1024 * 1024, values: 10_000 };

/** Sends requests to an API server, with credentials and a deadline. Failures are ApiErrors. */
export class KubeHttp {
  readonly #options: KubeHttpOptions;
  readonly #transport: KubeTransport;
  #agent: Agent | undefined;

  constructor(options: KubeHttpOptions) {
    this.#options = options;
    this.#transport = new KubeTransport(options.connection.server, options.clock);
  }

  /** The answer as JSON. Rejects like read(). */
  async json(request: KubeRequest, options: CallOptions, bounds = objectBounds): Promise<unknown> {
    return this.read(request, options, bounds, (body) => JSON.parse(body.toString("utf8")) as unknown);
  }

  /**
   * The answer as returned by `parse`. Rejects with an ApiError, or with the signal's reason. The cause is the error
   * of `parse`, or an AnswerTooLargeError if the answer exceeds the bounds.
   */
  async read<T>(
    request: KubeRequest,
    options: CallOptions,
    bounds: AnswerBounds,
    parse: (body: Buffer) => T,
  ): Promise<T> {
    return this.#call(request, options, async (attempt) => {
      const response = await this.#send(attempt, "gzip");
      if (response.status < 200 || response.status > 299) throw await this.#refusal(response);
      const body = await readBody(response, bounds);
      try {
        return parse(body);
      } catch (error) {
        if (error instanceof SyntaxError) throwIfCut(response.body);
        throw error;
      }
    });
  }

  /**
   * A streaming answer: the deadline covers only its start, and the body ends when `signal` aborts. Rejects like
   * read().
   */
  async stream(
    request: KubeRequest,
    options: CallOptions & { readonly stop: AbortController },
  ): Promise<TransportResponse> {
    const { stop, signal } = options;
    const lasting = AbortSignal.any([signal, stop.signal]);
    return this.#call(request, options, async ({ credentials, signal: opening }) => {
      opening.addEventListener("abort", () => stop.abort(opening.reason), { once: true });
      const response = await this.#send({ request, credentials, signal: lasting });
      if (response.status !== 200) throw await this.#refusal(response);
      return response;
    });
  }

  /** A request timed out or a watch went silent: check the connection. */
  checkConnection(): void {
    this.#transport.checkConnection();
  }

  /** Closes the connection and everything in flight on it. */
  close(): void {
    this.#transport.close();
    this.#agent?.destroy();
  }

  async #call<T>(
    request: KubeRequest,
    options: CallOptions,
    work: (attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    const { clock, onRetry, retryBudget = 0 } = this.#options;
    let budget = request.retryBudget ?? options.retryBudget ?? retryBudget;
    for (let retries = 0; ; retries += 1) {
      try {
        return await this.#attempt(request, options, work);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        const delay = retryDelay(request.method, error, retries);
        if (delay === undefined || delay > budget) throw error;
        budget -= delay;
        onRetry?.(error, delay);
        await clock.sleep(delay, options.signal);
      }
    }
  }

  async #attempt<T>(
    request: KubeRequest,
    options: CallOptions,
    work: (attempt: Attempt) => Promise<T>,
  ): Promise<T> {
    const { clock, connection } = this.#options;
    const deadline = this.#options.requestTimeout ?? options.deadline ?? defaultDeadlineMs;
    const signedIn = connection.interactive ? await connection.credentials() : undefined;
    try {
      return await withDeadline(clock, deadline, options.signal, async (signal) =>
        work({ request, credentials: signedIn ?? (await connection.credentials()), signal }),
      );
    } catch (error) {
      options.signal.throwIfAborted();
      if (error instanceof DeadlineError) this.checkConnection();
      throw transportError(error);
    }
  }

  async #send({ request, credentials, signal }: Attempt, encoding?: "gzip"): Promise<TransportResponse> {
    const { connection, onAnswered, userAgent = "stellar-peer-discovery" } = this.#options;
    const { agent, headers, tls } = credentials;
    this.#agent = agent;
    const { method, accept = "application/json", contentType = "application/json", body } = request;
    const message: TransportRequest = {
      method,
      path: pathOf(connection.server, request),
      headers: {
        accept,
        // Watches are not compressed: a server that compresses them (seen on 1.37) may delay an event to fill a
        // block.
        ...(encoding && { "accept-encoding": encoding }),
        "user-agent": userAgent,
        ...headers,
        ...(body !== undefined && { "content-type": contentType }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    };
    const verb = requestVerb(request);
    try {
      const response = agent
        ? await sendHttp1(connection.server, message, { ...tlsOptions(tls), agent, signal })
        : await this.#transport.send(message, tls, signal);
      onAnswered?.(verb, String(response.status));
      return response;
    } catch (error) {
      onAnswered?.(verb, "none");
      throw error;
    }
  }

  async #refusal(response: TransportResponse): Promise<Error> {
    if (response.status === 401) this.#options.connection.invalidate();
    const body = await readBody(response, refusalBounds);
    return statusError(response.status, body.toString("utf8"), response.headers["retry-after"]);
  }
}

function pathOf(server: URL, { path, query = {} }: KubeRequest): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined && value !== false) search.set(name, String(value));
  }
  const base = server.pathname.replace(/\/$/, "");
  return search.size === 0 ? `${base}${path}` : `${base}${path}?${search.toString()}`;
}

const verbs = { GET: "get", POST: "create", PUT: "update", PATCH: "patch", DELETE: "delete" } as const;

/** A request's verb as in the API server's own metrics. A limit marks a list. */
function requestVerb({ method, query = {} }: Pick<KubeRequest, "method" | "query">): string {
  if (method !== "GET") return verbs[method];
  if (query["watch"] !== undefined) return "watch";
  return query["limit"] === undefined ? "get" : "list";
}
