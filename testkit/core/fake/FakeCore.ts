import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { answerRequest, type FakeAnswer } from "./answerRequest.ts";
import { CoreModel, type CoreModelOptions } from "./CoreModel.ts";

export interface FakeCoreOptions extends CoreModelOptions {
  /** If 0 or unset, the Core picks a free port and keeps it across restarts. */
  readonly httpPort?: number;
  /** Loopback by default. Set it only for a Core in a network namespace of its own. */
  readonly httpHost?: string;
}

const maxRequest = 64 * 1024;

const hugeBytes = 100_000_000;

const chunk = "x".repeat(64 * 1024);

function render(answer: Extract<FakeAnswer, { kind: "answer" }>): string {
  const status = { 200: "200 OK", 302: "302 Moved Temporarily", 404: "404 Not Found" }[answer.status];
  const location = answer.location === undefined ? "" : `Location: ${answer.location}\r\n`;
  return (
    `HTTP/1.0 ${status}\r\n${location}Content-Length: ${Buffer.byteLength(answer.body)}\r\n` +
    `Content-Type: ${answer.contentType}\r\n\r\n${answer.body}`
  );
}

/**
 * A fake Core with an admin HTTP server. It uses HTTP/1.0 and sends one response per connection, for any method. It
 * handles one request at a time, so a hung request blocks all others. While it is stopped, nothing listens
 * (ECONNREFUSED).
 */
export class FakeCore {
  readonly model: CoreModel;
  readonly #host: string;
  #port: number;
  #server: Server | undefined;
  readonly #sockets = new Set<Socket>();
  readonly #hanging = new Set<() => void>();
  #last: Promise<void> = Promise.resolve();

  constructor(options: FakeCoreOptions) {
    this.model = new CoreModel(options);
    this.#host = options.httpHost ?? "127.0.0.1";
    this.#port = options.httpPort ?? 0;
  }

  /** The admin HTTP URL. Valid after the first start. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get port(): number {
    return this.#port;
  }

  async start(): Promise<void> {
    await this.stop();
    this.model.start();
    const server = createServer((socket) => this.#accept(socket));
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(this.#port, this.#host, resolve);
    });
    this.#port = (server.address() as AddressInfo).port;
    this.#server = server;
  }

  /** Acts like SIGKILL: connections break, and peers notice immediately. */
  async stop(): Promise<void> {
    if (this.model.running) this.model.stop();
    const server = this.#server;
    this.#server = undefined;
    this.resume();
    for (const socket of this.#sockets) socket.destroy();
    if (server) await new Promise((resolve) => server.close(resolve));
  }

  /** Breaks the connections of hung requests, and responds to the requests queued behind them. */
  resume(): void {
    for (const release of this.#hanging) release();
    this.#hanging.clear();
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    let received = "";
    socket.setEncoding("latin1");
    socket.on("error", () => undefined);
    socket.on("close", () => this.#sockets.delete(socket));
    socket.on("data", (part) => {
      received += String(part);
      if (received.length > maxRequest) socket.destroy();
      if (!received.includes("\r\n\r\n")) return;
      socket.removeAllListeners("data");
      const [method = "", target = ""] = received.split(" ", 2);
      this.#last = this.#last.then(() => this.#answer(socket, method, target));
    });
  }

  async #answer(socket: Socket, method: string, target: string): Promise<void> {
    const answer = answerRequest(this.model, method, target);
    if (answer.kind === "hang") {
      await new Promise<void>((resolve) => this.#hanging.add(resolve));
      socket.destroy();
    } else if (answer.kind === "reset") socket.resetAndDestroy();
    else if (answer.kind === "huge") await this.#flood(socket);
    else socket.end(render(answer));
  }

  async #flood(socket: Socket): Promise<void> {
    socket.write("HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n");
    for (let sent = 0; sent < hugeBytes && !socket.destroyed; sent += chunk.length) {
      if (socket.write(chunk)) continue;
      await new Promise<void>((resolve) => {
        socket.once("drain", resolve);
        socket.once("close", () => resolve());
      });
    }
    socket.end();
  }
}
