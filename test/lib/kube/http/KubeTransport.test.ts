import assert from "node:assert/strict";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { createServer, type Server } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { describe, it, type TestContext } from "node:test";
import { KubeTransport } from "../../../../lib/kube/http/KubeTransport.ts";
import type { TlsMaterial } from "../../../../lib/kube/KubeConnection.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { issueAuthority, issueLeaf } from "../../../../webhook/tls/CertificateAuthority.ts";
import { eventually, patience } from "../../../../testkit/time/eventually.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

/** A server factory for each protocol. node:http2 servers are compatible with the node:https API. */
const protocols = {
  "HTTP/2": createSecureServer as unknown as typeof createServer,
  "HTTP/1.1": createServer,
};

const now = Date.now();

const authority = await issueAuthority(now);

const leaf = await issueLeaf(authority, ["127.0.0.1"]);

const others = await Promise.all([issueAuthority(now), issueAuthority(now)]);

/** Bundles of the server's CA with different other CAs, as certificate rotation produces. */
const materials: readonly TlsMaterial[] = ["", ...others.map(({ certificate }) => certificate)].map(
  (other) => ({ ca: `${authority.certificate}\n${other}` }),
);

/**
 * A server that echoes the request path. `/hang` gets a body that never ends, and `/none` gets no response. A numeric
 * path sets the status. The `client` header has the client's port.
 */
class CountingServer {
  readonly sockets = new Set<Socket>();
  readonly versions = new Set<string>();
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    server.on("secureConnection", (socket: Socket) => {
      this.sockets.add(socket);
      socket.on("error", () => undefined);
      socket.on("close", () => this.sockets.delete(socket));
    });
    server.on("request", (request, response) => {
      const { httpVersion, url = "" } = request;
      this.versions.add(httpVersion);
      if (url === "/none") return;
      const status = /^\/([2-5]\d\d)$/.exec(url)?.[1] ?? 200;
      response.writeHead(Number(status), { client: String(request.socket.remotePort) });
      response.write(url);
      if (url !== "/hang") response.end();
    });
  }

  static async start(t: TestContext, protocol: keyof typeof protocols): Promise<CountingServer> {
    const { certificate, privateKey } = leaf;
    const server = protocols[protocol]({ cert: certificate, key: privateKey });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const counting = new CountingServer(server);
    t.after(async () => {
      for (const socket of counting.sockets) socket.destroy();
      server.close();
      await once(server, "close");
    });
    return counting;
  }

  get url(): URL {
    return new URL(`https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`);
  }
}

for (const protocol of Object.keys(protocols) as (keyof typeof protocols)[])
  describe(`KubeTransport over ${protocol}`, () => {
    const ask = async (transport: KubeTransport, path: string, tls: TlsMaterial): Promise<string> => {
      const signal = AbortSignal.timeout(30_000);
      const { body } = await transport.send({ method: "GET", path, headers: {} }, tls, signal);
      return path === "/hang" ? "" : text(body);
    };

    it("is what the server speaks", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const transport = new KubeTransport(server.url, systemClock);
      const [tls = {}] = materials;
      await ask(transport, "/a", tls);
      assert.deepEqual([...server.versions], [protocol.slice("HTTP/".length).padEnd(3, ".0")]);
      transport.close();
    });

    it("keeps one connection if certificates change while it opens, and none after close", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const transport = new KubeTransport(server.url, systemClock);
      const answers = await Promise.all(
        [...materials, ...materials].map((tls, index) => ask(transport, `/${index}`, tls)),
      );
      assert.deepEqual(answers, ["/0", "/1", "/2", "/3", "/4", "/5"]);
      await eventually("one connection is left", patience, () => server.sockets.size === 1);
      transport.close();
      await eventually("none is left", patience, () => server.sockets.size === 0);
    });

    it("lets requests on an older connection finish, and ends them at close", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const transport = new KubeTransport(server.url, systemClock);
      const [first = {}, second = {}] = materials;
      const signal = AbortSignal.timeout(30_000);
      const { body } = await transport.send({ method: "GET", path: "/hang", headers: {} }, first, signal);
      body.on("error", () => undefined);
      assert.equal(await ask(transport, "/next", second), "/next");
      assert.equal(body.destroyed, false);
      transport.close();
      await eventually("none is left", patience, () => server.sockets.size === 0);
    });

    it("lets them go on for longer than a lost ping takes to be noticed", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const clock = new VirtualClock();
      const transport = new KubeTransport(server.url, clock);
      t.after(() => transport.close());
      const [first = {}, second = {}] = materials;
      const signal = AbortSignal.timeout(30_000);
      const { body } = await transport.send({ method: "GET", path: "/hang", headers: {} }, first, signal);
      body.on("error", () => undefined);
      for (const path of ["/a", "/b", "/c", "/d"]) {
        // A real request gives the older connection time to do its background work.
        assert.equal(await ask(transport, path, second), path);
        await clock.advanceWithIo(5_000);
      }
      assert.equal(await ask(transport, "/e", second), "/e");
      assert.equal(body.destroyed, false);
    });

    it("leaves no connection open after a request without an answer", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const transport = new KubeTransport(server.url, systemClock);
      const [tls = {}] = materials;
      await ask(transport, "/hang", tls);
      transport.checkConnection();
      assert.equal(await ask(transport, "/next", tls), "/next");
      transport.close();
      await eventually("none is left", patience, () => server.sockets.size === 0);
    });

    it("leaves a connection after 30 s with nothing but 429, 5xx or no answer, once a minute at most", async (t) => {
      const server = await CountingServer.start(t, protocol);
      const clock = new VirtualClock();
      const transport = new KubeTransport(server.url, clock);
      t.after(() => transport.close());
      const [tls = {}] = materials;
      /** Advances by `seconds`, sends a request, and returns the number of the connection used, starting at 1. */
      const clients: unknown[] = [];
      const used = async (seconds: number, path: string): Promise<number> => {
        clock.leap(seconds * 1000);
        const signal = AbortSignal.timeout(30_000);
        const { body, headers } = await transport.send({ method: "GET", path, headers: {} }, tls, signal);
        await text(body);
        if (!clients.includes(headers["client"])) clients.push(headers["client"]);
        return clients.indexOf(headers["client"]) + 1;
      };
      assert.deepEqual([await used(0, "/200"), await used(100, "/429"), await used(29, "/404")], [1, 1, 1]);
      assert.deepEqual([await used(40, "/503"), await used(29, "/429"), await used(1, "/500")], [1, 1, 2]);
      assert.deepEqual([await used(59, "/500"), await used(1, "/200")], [2, 3]);
      clock.leap(100_000);
      const request = { method: "GET", path: "/none", headers: {} } as const;
      await assert.rejects(transport.send(request, tls, AbortSignal.timeout(100)));
      assert.equal(await used(30, "/200"), 4);
    });
  });
