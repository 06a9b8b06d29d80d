import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";

/** An HTTP proxy on loopback that forwards every CONNECT to one server, regardless of the requested host. */
export class ConnectProxy {
  readonly url: string;
  /** `HOST:PORT` of each CONNECT since the last check. */
  readonly asked: string[] = [];
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server, target: URL) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    server.on("connect", ({ url = "" }, client: Socket) => {
      this.asked.push(url);
      const upstream = connect(Number(target.port), target.hostname, () => {
        client.write("HTTP/1.1 200 Connection established\r\n\r\n");
        client.pipe(upstream).pipe(client);
      });
      for (const socket of [client, upstream]) {
        this.#sockets.add(socket);
        socket.on("error", () => undefined);
      }
    });
  }

  static async start(target: URL): Promise<ConnectProxy> {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    return new ConnectProxy(server, target);
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }
}
