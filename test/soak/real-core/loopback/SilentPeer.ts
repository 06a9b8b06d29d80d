import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { freePort } from "../../../../testkit/network/freePort.ts";

/** A listed peer that accepts connections and never sends anything. */
export class SilentPeer {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #accepted = 0;

  private constructor(port: number, server: Server) {
    this.port = port;
    this.#server = server;
    server.on("connection", (socket) => this.#accept(socket));
  }

  static async open(): Promise<SilentPeer> {
    const port = await freePort();
    const server = createServer();
    await once(server.listen(port, "127.0.0.1"), "listening");
    return new SilentPeer(port, server);
  }

  /** Connections so far. */
  get accepted(): number {
    return this.#accepted;
  }

  async close(): Promise<void> {
    const closed = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  #accept(socket: Socket): void {
    this.#accepted += 1;
    this.#sockets.add(socket);
    socket.on("error", () => undefined);
    socket.once("close", () => this.#sockets.delete(socket));
    socket.resume();
  }
}
