import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { connect, type AddressInfo, type Socket } from "node:net";
import { afterEach, beforeEach, describe, it } from "node:test";
import { ConnectionBound } from "../../../../lib/runtime/serving/ConnectionBound.ts";
import { eventually, patience } from "../../../../testkit/time/eventually.ts";

describe("a limit on connections", () => {
  let server: Server;
  let sockets: Socket[];

  /** A connection from 127.0.0.`from`. */
  async function open(from: number): Promise<Socket> {
    const { port } = server.address() as AddressInfo;
    const socket = connect({ port, host: "127.0.0.1", localAddress: `127.0.0.${from}` });
    socket.on("error", () => undefined);
    sockets.push(socket);
    await once(socket, "connect");
    return socket;
  }

  async function ask(socket: Socket): Promise<void> {
    socket.write("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
    await once(socket, "data");
  }

  const isOpen = (socket: Socket): boolean => !socket.destroyed;
  const leaves = (...expected: Socket[]): Promise<boolean> =>
    eventually(`${expected.length} are left`, patience, () => {
      const left = sockets.filter(isOpen);
      return left.length === expected.length && expected.every((socket) => left.includes(socket));
    });

  beforeEach(async () => {
    sockets = [];
    server = createServer((_request, response) => response.end("ok"));
    new ConnectionBound(3).guard(server);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
  });
  afterEach(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });

  it("closes the longest idle connection of the address with the most", async () => {
    const [first, second, third] = [await open(2), await open(2), await open(2)];
    await ask(first);
    const other = await open(3);
    await leaves(first, third, other);
    const [fourth, fifth] = [await open(2), await open(2)];
    await leaves(other, fourth, fifth);
    await ask(other);
    assert.ok(!isOpen(second));
  });

  it("accepts each new connection, even from the address with the most", async () => {
    for (let number = 0; number < 20; number += 1) await ask(await open(2));
    await leaves(...sockets.slice(-3));
  });

  it("does not count closed connections", async () => {
    for (let number = 0; number < 20; number += 1) {
      const socket = await open(2);
      socket.destroy();
      await once(socket, "close");
    }
    const three = [await open(2), await open(3), await open(4)];
    for (const socket of three) await ask(socket);
    await leaves(...three);
  });
});
