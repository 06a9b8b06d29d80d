import { readFileSync } from "node:fs";
import { connect } from "node:net";
import type { CoreVersion } from "./CoreVersion.ts";

/** A request to a real Core and its answer. */
export interface Exchange {
  /** Its path in the recording. */
  readonly id: string;
  /** Method and target. */
  readonly request: string;
  /** The admin HTTP port, which tells the Cores apart. */
  readonly port?: number;
  /** Seconds since 1970. */
  readonly at?: number;
  /** Why there is no answer. */
  readonly error?: string;
  readonly statusLine?: string;
  readonly headers?: readonly string[];
  readonly body?: string;
}

/** A point of a sequence of states; `t` in seconds. */
export interface SeenState {
  readonly t: number;
  readonly state: string;
  readonly auth?: number | null;
}

/** One version's recording, verbatim: every exchange, and other observations (times, tables, sequences of states). */
export interface Recording {
  readonly source: string;
  readonly exchanges: readonly Exchange[];
  readonly observed: Readonly<Record<string, unknown>>;
}

export function readRecording(version: CoreVersion): Recording {
  const file = new URL(`recordings/stellar-core-${version}.json`, import.meta.url);
  return JSON.parse(readFileSync(file, "utf8")) as Recording;
}

/** Returns the exchange with this id. Throws if there is none. */
function findExchange({ exchanges }: Recording, id: string): Exchange {
  const found = exchanges.find((exchange) => exchange.id === id);
  if (!found) throw new RangeError(`the recording has no ${id}`);
  return found;
}

/** Returns the body of the exchange with this id. Throws if there is no such exchange. */
export function recordedBody(recording: Recording, id: string): string {
  return findExchange(recording, id).body ?? "";
}

/** A raw response, split into its parts. */
export interface RawAnswer {
  readonly statusLine: string;
  readonly headers: readonly string[];
  readonly body: string;
}

/** Sends method and target over a raw socket, since no HTTP client sends `//info` or reads HEAD's body. */
export function sendRaw(port: number, request: string, host = "127.0.0.1"): Promise<RawAnswer> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, host);
    let text = "";
    socket.setEncoding("utf8");
    socket.on("data", (part) => (text += String(part)));
    socket.on("error", reject);
    socket.on("close", () => {
      const [head = "", body = ""] = text.split(/\r\n\r\n([^]*)/);
      const [statusLine = "", ...headers] = head.split("\r\n");
      resolve({ statusLine, headers, body });
    });
    socket.write(`${request} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  });
}
