import assert from "node:assert/strict";
import { devNull } from "node:os";
import { it } from "node:test";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { withOwnLookup } from "../../../../webhook/provision/links/withOwnLookup.ts";
import { DnsServer } from "../../../../testkit/network/DnsServer.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../../testkit/api/memory/MemoryApiServer.ts";

it("a link reaches its server by name beside links whose DNS never answers, which say so", async (t) => {
  const dns = await DnsServer.start();
  const server = await MemoryApiServer.start({ api: new MemoryApi({ clock }) });
  t.after(async () => {
    dns.close();
    await server.close();
  });
  dns.names.set("dead.invalid", "silence").set("east.invalid", "127.0.0.1");
  async function read(host: string): Promise<unknown> {
    const connection = {
      server: new URL(`https://${host}:${new URL(server.url).port}`),
      credentials: async () => ({
        tls: { ca: server.ca, servername: "127.0.0.1" },
        headers: { authorization: "Bearer wrong" },
      }),
      invalidate: () => undefined,
    };
    const sources = { hosts: devNull, resolvConf: devNull, servers: [dns.address] };
    const api = new HttpKubeApi({ connection: withOwnLookup(connection, clock, sources), clock });
    const list = { apiVersion: "v1", kind: "ConfigMap", namespace: "a", name: "b" };
    return api.get(list, { signal: t.signal, deadline: 60_000 }).finally(() => api.close());
  }
  const dead = [1, 2, 3].map(() => assert.rejects(read("dead.invalid"), /can't resolve dead\.invalid: no /));
  await assert.rejects(read("east.invalid"), { status: 401 });
  await Promise.all(dead);
});
