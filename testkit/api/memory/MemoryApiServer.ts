import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import {
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { KubeConnection } from "../../../lib/kube/KubeConnection.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";
import { tokenConnection } from "../tokenConnection.ts";
import { kubeconfigText } from "../kubeconfigText.ts";
import type { ApiAnswer } from "./ApiRequest.ts";
import { ApiRoutes } from "./ApiRoutes.ts";
import type { MemoryApi } from "./MemoryApi.ts";
import type { PodAccess } from "./PodAccess.ts";
import { refusals } from "./refusals.ts";
import { servePortForward } from "./servePortForward.ts";
import { statusDocument } from "./watchLines.ts";

/**
 * Serves a MemoryApi over HTTPS (HTTP/2 and 1.1) on loopback to unmodified clients: the agent, the webhook, and
 * kubectl's get, describe, create, patch and delete (with `--validate=false`, because there is no OpenAPI). There is no
 * RBAC: the administrator's token and tokens from createToken allow everything.
 */
export class MemoryApiServer {
  readonly url: string;
  /** PEM. */
  readonly ca: string;
  readonly #adminToken: string;
  readonly #server: Http2SecureServer;
  readonly #sockets = new Set<Socket>();
  readonly #api: MemoryApi;
  readonly #routes: ApiRoutes;

  private constructor(options: {
    readonly api: MemoryApi;
    readonly server: Http2SecureServer;
    readonly ca: string;
    readonly pods: PodAccess | undefined;
  }) {
    const { api, server, ca, pods } = options;
    this.#api = api;
    this.#routes = new ApiRoutes(api, pods);
    this.#server = server;
    this.#adminToken = randomBytes(32).toString("base64url");
    this.ca = ca;
    const { address, port } = server.address() as AddressInfo;
    this.url = `https://${address}:${port}`;
    server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
    });
    server.on("request", (request, response) => void this.#serve(request, response));
    if (pods)
      server.on("upgrade", (request: IncomingMessage, socket: Socket) => {
        socket.on("error", () => socket.destroy());
        if (this.#knows(request.headers.authorization ?? "")) servePortForward(pods, request, socket);
        else socket.end("HTTP/1.1 401 Unauthorized\r\n\r\n");
      });
  }

  /**
   * Starts the server with a new certificate that is valid for a week, and resolves once it accepts connections.
   * Without `pods`, the subresources proxy, log and portforward are not served.
   */
  static async start({
    api,
    pods,
    host = "127.0.0.1",
  }: {
    readonly api: MemoryApi;
    readonly pods?: PodAccess;
    /** An IPv4 address to listen on instead of loopback, inside a private network namespace. */
    readonly host?: string;
  }): Promise<MemoryApiServer> {
    const authority = await issueAuthority(systemClock.now());
    const { certificate, privateKey } = await issueLeaf(authority, [host, "localhost"]);
    const server = createSecureServer({
      cert: certificate,
      key: privateKey,
      allowHTTP1: true,
      // In megabytes. By default, a connection with 10 MB of unread data rejects new requests.
      maxSessionMemory: 1_000,
    });
    server.listen(0, host);
    await once(server, "listening");
    return new MemoryApiServer({ api, server, ca: authority.certificate, pods });
  }

  /** The text of a kubeconfig for this user. `name` is that of its cluster and context. */
  kubeconfig(_user: "admin", name?: string): string {
    return kubeconfigText({ name, url: this.url, ca: this.ca, token: this.#adminToken });
  }

  /** A connection with administrator access. */
  get adminConnection(): KubeConnection {
    return tokenConnection({ url: this.url, ca: this.ca, token: this.#adminToken });
  }

  /** Closes all connections, even if they have open watches. */
  async close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  async #serve(request: Http2ServerRequest, response: Http2ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.on("close", () => gone.abort());
    response.on("error", () => gone.abort());
    try {
      await send(response, await this.#answer(request, gone.signal), gone.signal);
    } catch (error) {
      if (gone.signal.aborted) return;
      const refusal = error instanceof ApiError ? error : refusals.internal(String(error));
      sendDocument(response, refusal.status, statusDocument(refusal), refusal.retryAfter);
    }
  }

  async #answer(request: Http2ServerRequest, signal: AbortSignal): Promise<ApiAnswer> {
    const { method, headers, url } = request;
    const body = await text(request);
    if (!this.#knows(headers.authorization ?? "")) throw refusals.unauthorized();
    return this.#routes.answer({ method, headers, url: new URL(url, this.url), body, signal });
  }

  #knows(authorization: string): boolean {
    const [, token = ""] = /^Bearer (.+)$/.exec(authorization) ?? [];
    return token === this.#adminToken || this.#api.authenticate(token) !== undefined;
  }
}

async function send(response: Http2ServerResponse, answer: ApiAnswer, signal: AbortSignal): Promise<void> {
  if ("document" in answer) {
    sendDocument(response, answer.status, answer.document);
    return;
  }
  response.writeHead(answer.status, { "content-type": "application/json" });
  // The type definitions omit this method.
  (response as Http2ServerResponse & { flushHeaders(): void }).flushHeaders();
  for await (const line of answer.lines) if (!signal.aborted) response.write(`${line}\n`);
  response.end();
}

function sendDocument(
  response: Http2ServerResponse,
  status: number,
  document: unknown,
  retryAfter?: number,
): void {
  const wait = retryAfter === undefined ? {} : { "retry-after": String(Math.ceil(retryAfter / 1000)) };
  const plain = typeof document === "string";
  response.writeHead(status, { "content-type": plain ? "text/plain" : "application/json", ...wait });
  response.end(plain ? document : JSON.stringify(document));
}
