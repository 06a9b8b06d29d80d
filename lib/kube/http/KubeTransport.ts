import { isDeepStrictEqual } from "node:util";
import { afterTurn, type Clock } from "../../runtime/Clock.ts";
import { withDeadline } from "../../runtime/withDeadline.ts";
import type { TlsMaterial } from "../KubeConnection.ts";
import { Http1Transport } from "./Http1Transport.ts";
import { Http2Transport } from "./Http2Transport.ts";
import {
  openTls,
  RefusedStreamError,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from "./Transport.ts";

interface Line {
  readonly tls: TlsMaterial;
  readonly opening: Promise<Transport>;
  readonly openedAt: number;
  transport?: Transport;
  /** When the first request since the last good answer was sent; infinite without one. */
  waitingSince: number;
}

const ignored = (): void => undefined;

/** Milliseconds for TCP and TLS. A call's own deadline only limits that call's wait. */
const openDeadlineMs = 10_000;

/** Milliseconds without a good answer after which another connection is tried. */
const longestWaitMs = 30_000;

/** Minimum age in milliseconds of a connection that is replaced for its errors, because a new one may not help. */
const shortestUseMs = 60_000;

/** How often a refused request is sent again: at once at first, then with pauses from 50 ms to 1.6 s. */
const promptResends = 2;

const mostResends = 8;

/**
 * The connection to an API server: HTTP/2 if possible, so that all calls and watches share one TLS handshake. It
 * opens on demand, and again after it died or the TLS options changed. Calls in flight finish on the old connection.
 *
 * After 30 s with nothing but 429, 5xx or no answer, it opens another one, at most once a minute: behind a load
 * balancer, the other API servers may be healthy. client-go stays with the unhealthy one (kubernetes#48610).
 */
export class KubeTransport {
  readonly #server: URL;
  readonly #clock: Clock;
  readonly #closed = new AbortController();
  #line: Line | undefined;
  /** Every transport that may have open connections, including the current one. */
  readonly #transports = new Set<Transport>();

  constructor(server: URL, clock: Clock) {
    this.#server = server;
    this.#clock = clock;
  }

  /** A request that the server refused unprocessed is sent again: API servers shed connections with GOAWAY. */
  async send(request: TransportRequest, tls: TlsMaterial, signal: AbortSignal): Promise<TransportResponse> {
    for (let resends = 0; ; resends += 1) {
      try {
        return await this.#sendOnce(request, tls, signal);
      } catch (error) {
        if (!(error instanceof RefusedStreamError) || resends === mostResends) throw error;
        if (resends >= promptResends) await this.#clock.sleep(50 * 2 ** (resends - promptResends), signal);
      }
    }
  }

  async #sendOnce(
    request: TransportRequest,
    tls: TlsMaterial,
    signal: AbortSignal,
  ): Promise<TransportResponse> {
    const line = this.#lineFor(tls);
    const transport = await aborting(line.opening, signal);
    const waitingSince = Math.min(line.waitingSince, this.#clock.monotonic());
    // An unhealthy server may still open watches that stay silent, so these prove nothing.
    const isWatch = /[?&]watch=/.test(request.path);
    if (!isWatch) line.waitingSince = waitingSince;
    const response = await transport.send(request, signal);
    if (response.status === 429 || response.status >= 500) line.waitingSince = waitingSince;
    else if (!isWatch) line.waitingSince = Infinity;
    return response;
  }

  /** A request was not answered in time. */
  checkConnection(): void {
    this.#line?.transport?.checkConnection();
  }

  close(): void {
    this.#closed.abort(new Error("the client was closed"));
    for (const transport of this.#transports) transport.close();
    this.#line = undefined;
  }

  #lineFor(tls: TlsMaterial): Line {
    this.#closed.signal.throwIfAborted();
    const line = this.#line;
    if (line && isUsable(line, this.#clock.monotonic()) && isDeepStrictEqual(line.tls, tls)) return line;
    // A transport that is still opening first serves its waiting calls, which continue before an immediate runs.
    line?.opening.then((transport) => afterTurn(() => transport.retire()), ignored);
    return this.#open(tls);
  }

  #open(tls: TlsMaterial): Line {
    const opening = withDeadline(this.#clock, openDeadlineMs, this.#closed.signal, async (signal) => {
      const target = { server: this.#server, tls };
      const socket = await openTls(target, signal);
      if (socket.alpnProtocol === "h2")
        return this.#keep(new Http2Transport(this.#server, socket, this.#clock));
      socket.destroy();
      return this.#keep(new Http1Transport(target));
    });
    const line: Line = { tls, opening, openedAt: this.#clock.monotonic(), waitingSince: Infinity };
    this.#line = line;
    opening.then(
      (transport) => (line.transport = transport),
      () => {
        if (this.#line === line) this.#line = undefined;
      },
    );
    return line;
  }

  #keep(transport: Transport): Transport {
    for (const other of this.#transports) if (!other.open()) this.#transports.delete(other);
    this.#transports.add(transport);
    return transport;
  }
}

function isUsable({ openedAt, transport, waitingSince }: Line, now: number): boolean {
  if (transport instanceof Http2Transport && transport.closed()) return false;
  return now - waitingSince < longestWaitMs || now - openedAt < shortestUseMs;
}

function aborting<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  if (signal.aborted) return Promise.reject(signal.reason as Error);
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error);
    signal.addEventListener("abort", onAbort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}
