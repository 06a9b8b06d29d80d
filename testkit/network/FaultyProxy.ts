import { once } from "node:events";
import {
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import { Agent, request as startRequest } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { issueAuthority, issueLeaf } from "../../webhook/tls/CertificateAuthority.ts";

export interface ProxiedRequest {
  readonly method: string;
  /** Includes the query. */
  readonly path: string;
  /** `1.1` or `2.0`. */
  readonly httpVersion: string;
  readonly authorization: string | undefined;
}

/** A fault that the proxy injects instead of forwarding a request. */
export type Fault =
  | {
      readonly status: number;
      readonly headers?: Readonly<Record<string, string>>;
      readonly body?: string;
      /** Sends the body but never ends the response. */
      readonly open?: boolean;
    }
  /** Never responds. */
  | "hang"
  /** Resets the connection. */
  | "reset";

interface Certificate {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

const hopHeaders = new Set(["connection", "keep-alive", "transfer-encoding", "host"]);

/**
 * A proxy in front of a real API server. It terminates TLS with its own certificate, and forwards each request unless
 * `fault` returns a fault for it.
 */
export class FaultyProxy {
  /** Finished TLS handshakes. */
  handshakes = 0;
  readonly requests: ProxiedRequest[] = [];
  fault: (request: ProxiedRequest) => Fault | undefined = () => undefined;
  #certificate: Certificate;
  readonly #server: Http2SecureServer;
  readonly #sockets = new Set<Socket>();
  readonly #target: { readonly url: string; readonly agent: Agent };

  private constructor(
    target: { readonly url: string; readonly ca: string },
    certificate: Certificate,
    http1: boolean,
  ) {
    this.#target = { url: target.url, agent: new Agent({ ca: target.ca, keepAlive: true }) };
    this.#certificate = certificate;
    const { cert, key } = certificate;
    this.#server = createSecureServer({
      cert,
      key,
      allowHTTP1: true,
      // Node's HTTP/2 server ignores ALPNProtocols.
      ...(http1 && { ALPNCallback: () => "http/1.1" }),
    });
    this.#server.on("secureConnection", () => (this.handshakes += 1));
    this.#server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
    });
    this.#server.on("request", (request, response) => this.#serve(request, response));
  }

  /** `http1` disables HTTP/2. */
  static async open(
    target: { readonly url: string; readonly ca: string },
    { http1 = false }: { readonly http1?: boolean } = {},
  ): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(target, await issueCertificate(), http1);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get url(): string {
    return `https://127.0.0.1:${this.port}`;
  }

  /** The PEM of the CA that issued its certificate. */
  get ca(): string {
    return this.#certificate.ca;
  }

  /** Switches to a new CA and certificate for future connections. */
  async renewAuthority(): Promise<void> {
    this.#certificate = await issueCertificate();
    const { cert, key } = this.#certificate;
    this.#server.setSecureContext({ cert, key });
  }

  /** Breaks every connection, but still accepts new connections. */
  cut(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  async close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    this.#target.agent.destroy();
    await closed;
  }

  #serve(request: Http2ServerRequest, response: Http2ServerResponse): void {
    const { method, url: path, headers, httpVersion } = request;
    const proxied = { method, path, httpVersion, authorization: headers.authorization };
    this.requests.push(proxied);
    request.on("error", () => undefined);
    response.on("error", () => undefined);
    const fault = this.fault(proxied);
    if (fault === undefined) this.#pass(request, response);
    else if (fault === "reset") request.socket.destroy();
    else if (fault !== "hang") answer(response, fault);
  }

  #pass(request: Http2ServerRequest, response: Http2ServerResponse): void {
    const headers = Object.fromEntries(
      Object.entries(request.headers).filter(([name]) => !name.startsWith(":") && !hopHeaders.has(name)),
    );
    const target = new URL(request.url, this.#target.url);
    const outgoing = startRequest(target, { method: request.method, headers, agent: this.#target.agent });
    outgoing.on("response", (incoming) => {
      for (const [name, value] of Object.entries(incoming.headers))
        if (value !== undefined && !hopHeaders.has(name)) response.setHeader(name, value);
      response.writeHead(incoming.statusCode ?? 502);
      incoming.on("error", () => response.stream?.close());
      incoming.pipe(response);
    });
    outgoing.on("error", () => response.stream?.close());
    response.on("close", () => outgoing.destroy());
    request.pipe(outgoing);
  }
}

function answer(
  response: Http2ServerResponse,
  { status, headers = {}, body = "", open }: Exclude<Fault, string>,
): void {
  response.writeHead(status, { ...headers });
  if (!open) {
    response.end(body);
    return;
  }
  if (body !== "") response.write(body);
}

async function issueCertificate(): Promise<Certificate> {
  const authority = await issueAuthority(systemClock.now());
  const { certificate, privateKey } = await issueLeaf(authority, ["127.0.0.1"]);
  return { ca: authority.certificate, cert: certificate, key: privateKey };
}
