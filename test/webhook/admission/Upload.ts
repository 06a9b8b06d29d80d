import { once } from "node:events";
import { connect as connectTcp, type Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";

const head = [
  "POST /mutate HTTP/1.1",
  "host: webhook",
  "content-type: application/json",
  "connection: close",
];

/** A request that sends its body in parts, from the loopback address 127.0.0.`from`. */
export class Upload {
  readonly #socket: TLSSocket;
  readonly #answer: Promise<string>;
  readonly #length: number;
  #sent = 0;

  private constructor(socket: TLSSocket, length: number) {
    this.#socket = socket;
    this.#length = length;
    this.#answer = collect(socket);
  }

  /** Connects and sends the headers. */
  static async begin(port: number, from: number, length = 2_000_000): Promise<Upload> {
    const socket = await secure(port, from);
    socket.write(`${[...head, `content-length: ${length}`].join("\r\n")}\r\n\r\n`);
    return new Upload(socket, length);
  }

  /** Sends the body one byte per chunk, and returns the response. */
  static async chunked(port: number, body: string): Promise<string> {
    const socket = await secure(port, 1);
    const chunks = Array.from(Buffer.from(body), (byte) => `1\r\n${String.fromCharCode(byte)}\r\n`);
    socket.write(`${[...head, "transfer-encoding: chunked"].join("\r\n")}\r\n\r\n`);
    socket.write(Buffer.from(`${chunks.join("")}0\r\n\r\n`, "latin1"));
    return collect(socket);
  }

  /** Sends a method and a path without content type or body, and returns the response. */
  static async bare(port: number, request: string): Promise<string> {
    const socket = await secure(port, 1);
    socket.write(`${request} HTTP/1.1\r\nhost: webhook\r\nconnection: close\r\n\r\n`);
    return collect(socket);
  }

  /** Opens a connection and sends nothing, not even a handshake. */
  static async connect(port: number, from: number): Promise<Socket> {
    const socket = connectTcp({ port, host: "127.0.0.1", localAddress: `127.0.0.${from}` });
    socket.on("error", () => undefined);
    await once(socket, "connect");
    return socket;
  }

  /** Sends the next part of the body, or that number of spaces. Resolves once the write completes or fails. */
  async send(part: number | Buffer): Promise<void> {
    const bytes = typeof part === "number" ? Buffer.alloc(part, " ") : part;
    this.#sent += bytes.length;
    await new Promise((resolve) => {
      this.#socket.write(bytes, resolve);
    });
  }

  /** Sends the rest of the body and resolves with the whole response. */
  async end(): Promise<string> {
    await this.send(this.#length - this.#sent);
    return this.#answer;
  }

  /** Sends nothing more, and resolves with the whole response once the server closes the connection. */
  stall(): Promise<string> {
    return this.#answer;
  }

  /** Closes the connection in the middle of the body. */
  abort(): void {
    this.#socket.destroy();
  }
}

async function secure(port: number, from: number): Promise<TLSSocket> {
  const socket = connectTls({ socket: await Upload.connect(port, from), rejectUnauthorized: false });
  await once(socket, "secureConnect");
  return socket;
}

/** Collects all data until the connection closes for any reason. */
function collect(socket: TLSSocket): Promise<string> {
  const chunks: Buffer[] = [];
  socket.on("error", () => undefined);
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  return new Promise((resolve) => {
    socket.once("close", () => resolve(Buffer.concat(chunks).toString("latin1")));
  });
}
