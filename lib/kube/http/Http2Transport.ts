import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from "node:http2";
import type { Readable } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { Clock } from "../../runtime/Clock.ts";
import {
  RefusedStreamError,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from "./Transport.ts";

/** Milliseconds between pings, and before one counts as lost. A dead connection is closed within 15 s. */
const pingIntervalMs = 10_000;

const pingTimeoutMs = 5_000;

/**
 * One HTTP/2 connection over a socket that negotiated it. It sends pings while open, and closes when one is lost.
 * Once `closed()`, it takes no new requests; those in flight complete unless the connection died.
 */
export class Http2Transport implements Transport {
  readonly #session: ClientHttp2Session;
  readonly #authority: string;
  readonly #clock: Clock;
  readonly #ended = new AbortController();
  #leaving = false;

  constructor(server: URL, socket: TLSSocket, clock: Clock) {
    this.#clock = clock;
    this.#authority = server.host;
    this.#session = connect(server, { createConnection: () => socket, settings: { enablePush: false } });
    this.#session.on("error", () => this.#end());
    this.#session.on("close", () => this.#end());
    this.#session.on("goaway", () => (this.#leaving = true));
    void this.#pingOn();
  }

  closed(): boolean {
    return this.#leaving || this.#session.closed || this.#session.destroyed;
  }

  send(request: TransportRequest, signal: AbortSignal): Promise<TransportResponse> {
    const { method, path, headers, body } = request;
    return new Promise((resolve, reject) => {
      if (this.#session.closed || this.#session.destroyed)
        throw new RefusedStreamError("the connection is closing");
      const stream = this.#session.request(
        { ":method": method, ":path": path, ":scheme": "https", ":authority": this.#authority, ...headers },
        { endStream: body === undefined, signal },
      );
      const fail = (cause: Error): void => {
        const isRefused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM;
        reject(isRefused ? new RefusedStreamError(cause.message, { cause }) : cause);
      };
      stream.on("error", fail);
      stream.on("close", () => fail(closedEarly("the stream was closed without an answer")));
      stream.on("response", (answer) => resolve(responseOf(answer, stream)));
      if (body !== undefined) stream.end(body);
    });
  }

  checkConnection(): void {
    void this.#ping();
  }

  open(): boolean {
    return !this.#session.destroyed;
  }

  retire(): void {
    this.#leaving = true;
    this.#session.close();
  }

  close(): void {
    this.#leaving = true;
    this.#session.destroy();
  }

  #end(): void {
    this.#leaving = true;
    this.#ended.abort();
  }

  async #pingOn(): Promise<void> {
    try {
      for (;;) {
        await this.#clock.sleep(pingIntervalMs, this.#ended.signal);
        await this.#ping();
      }
    } catch {
      // The connection has ended.
    }
  }

  async #ping(): Promise<void> {
    if (this.#ended.signal.aborted) return;
    const answered = new AbortController();
    const either = AbortSignal.any([answered.signal, this.#ended.signal]);
    try {
      // Also called with an error: a session that closes gracefully cancels its pings, and continues until its last
      // request has ended. A lost ping calls nothing.
      this.#session.ping(() => answered.abort());
      await this.#clock.sleep(pingTimeoutMs, either);
      this.#session.destroy(new Error("the connection no longer answers"), constants.NGHTTP2_CANCEL);
    } catch {
      // The ping was answered, or the connection has ended.
    }
  }
}

/** Has the code that Node gives the same failure in HTTP/1.1. */
function closedEarly(message: string): Error {
  return Object.assign(new Error(message), { code: "ECONNRESET" });
}

/** Call this after reading a body: when its connection closes, Node ends an HTTP/2 stream as if it were complete. */
export function throwIfCut(body: Readable): void {
  if ("rstCode" in body && body.rstCode) throw closedEarly("the connection closed during the answer");
}

function responseOf(headers: IncomingHttpHeaders, stream: ClientHttp2Stream): TransportResponse {
  return { status: Number(headers[":status"] ?? 0), headers, body: stream };
}
