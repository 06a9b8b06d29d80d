import fastify from "fastify";
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { describe, it } from "node:test";
import { listenOnAnyFamily } from "../../../../lib/runtime/serving/fastifyServer.ts";

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((one) => one?.address === "::1");

/** Fails as a kernel without IPv6 does. */
function refusing(code: string): (host: string) => Promise<string> {
  return async (host) => {
    if (host.includes(":")) throw Object.assign(new Error(`listen ${code}: ${host}`), { code });
    return host;
  };
}

describe("listening", () => {
  it(
    "on :: answers over IPv4 and over IPv6",
    { skip: hasIpv6 ? false : "this machine has no IPv6" },
    async (t) => {
      const app = fastify({ forceCloseConnections: true });
      t.after(() => app.close());
      const address = await listenOnAnyFamily("::", (host) => app.listen({ host, port: 0 }));
      const { port } = new URL(address);
      for (const host of ["127.0.0.1", "[::1]"])
        assert.equal((await fetch(`http://${host}:${port}/`)).status, 404, host);
    },
  );

  it("on :: uses only IPv4 if the kernel has no IPv6", async () => {
    for (const code of ["EAFNOSUPPORT", "EADDRNOTAVAIL"])
      assert.equal(await listenOnAnyFamily("::", refusing(code)), "0.0.0.0");
  });

  it("on a configured address never uses another one", async () => {
    await assert.rejects(listenOnAnyFamily("2001:db8::1", refusing("EADDRNOTAVAIL")), /2001:db8::1/);
  });

  it("on a taken port fails", async () => {
    await assert.rejects(listenOnAnyFamily("::", refusing("EADDRINUSE")), /EADDRINUSE/);
  });

  it("with the same server works after the kernel refused IPv6", async (t) => {
    const app = fastify();
    t.after(() => app.close());
    // An address that no interface has fails the same way as an address of an unavailable family.
    const address = await listenOnAnyFamily("::", (host) =>
      app.listen({ host: host === "::" ? "2001:db8::1" : host, port: 0 }),
    );
    assert.equal(new URL(address).hostname, "127.0.0.1");
  });
});
