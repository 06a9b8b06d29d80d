import { isIP } from "node:net";
import type { Readable } from "node:stream";
import { connect, type TLSSocket } from "node:tls";
import type { TlsMaterial } from "../KubeConnection.ts";
import { tlsOptions } from "./tlsOptions.ts";

export interface TransportRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Including the query. */
  readonly path: string;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body?: string;
}

export interface TransportResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Must be read to its end or destroyed. */
  readonly body: Readable;
}

/** The server did not process the request, so that even a write can be sent again (RFC 9113, section 8.7). */
export class RefusedStreamError extends Error {
  override readonly name = "RefusedStreamError";
}

/** Sends HTTP requests to one server. Errors are Node's; the signal also ends the answer's body. */
export interface Transport {
  send(request: TransportRequest, signal: AbortSignal): Promise<TransportResponse>;
  /** A request was not answered in time: check the connection. */
  checkConnection(): void;
  /** Takes no new requests. Requests in flight complete, then the connections close. */
  retire(): void;
  /** Closes all connections at once. */
  close(): void;
  /** True while a connection is open. */
  open(): boolean;
}

export interface TransportTarget {
  readonly server: URL;
  readonly tls: TlsMaterial;
}

/** A verified TLS connection that offers HTTP/2 and HTTP/1.1. Rejects with Node's error or the signal's reason. */
export function openTls({ server, tls }: TransportTarget, signal: AbortSignal): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const host = server.hostname.replace(/^\[|\]$/g, "");
    const socket = connect({
      host,
      port: Number(server.port || 443),
      ALPNProtocols: ["h2", "http/1.1"],
      ...(isIP(host) === 0 && { servername: host }),
      ...tlsOptions(tls),
    });
    const onAbort = (): void => {
      socket.destroy();
      reject(signal.reason as Error);
    };
    const settle = (): void => signal.removeEventListener("abort", onAbort);
    signal.addEventListener("abort", onAbort, { once: true });
    socket.once("error", (error) => {
      settle();
      reject(error);
    });
    socket.once("secureConnect", () => {
      settle();
      socket.setKeepAlive(true, 30_000);
      socket.setNoDelay(true);
      resolve(socket);
    });
  });
}
