import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "node:test";
import { findInHosts, resolveHost, searchNames } from "../../../lib/runtime/resolveHost.ts";
import { DnsServer } from "../../../testkit/network/DnsServer.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";

const ofPod = "search val.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n";

describe("a host", () => {
  let dns: DnsServer;
  let folder: string;

  const resolve = (host: string, signal = AbortSignal.timeout(60_000)) =>
    resolveHost(host, signal, {
      family: 4,
      sources: {
        hosts: join(folder, "hosts"),
        resolvConf: join(folder, "resolv.conf"),
        servers: [dns.address],
      },
    });

  beforeEach(async () => {
    dns = await DnsServer.start();
    folder = await mkdtemp(join(tmpdir(), "names-"));
    await writeFile(join(folder, "resolv.conf"), ofPod);
  });
  afterEach(async () => {
    dns.close();
    await rm(folder, { recursive: true });
  });

  it("resolves while twenty others get no answer, and these end with their signal", async () => {
    const dead = Array.from({ length: 20 }, (_, index) => `dead${index}.example`);
    for (const name of dead) dns.names.set(name, "silence");
    dns.names.set("good.example", "192.0.2.1");
    const ending = new AbortController();
    const waiting = Promise.allSettled(dead.map((name) => resolve(name, AbortSignal.any([ending.signal]))));
    await eventually("all are asked for", patience, () => dead.every((name) => dns.asked.includes(name)));
    assert.deepEqual(await resolve("good.example"), ["192.0.2.1"]);
    ending.abort("ended");
    assert.deepEqual(
      await waiting,
      dead.map(() => ({ status: "rejected", reason: "ended" })),
    );
  });

  it("is looked for in the search domains, also after one of them fails", async () => {
    dns.names
      .set("core.other.val.svc.cluster.local", "servfail")
      .set("core.other.svc.cluster.local", "192.0.2.2");
    assert.deepEqual(await resolve("core.other"), ["192.0.2.2"]);
  });

  it("resolves if its answer is slow, after its search domains were refused quickly", async () => {
    dns.names.set("far.example", { ip: "192.0.2.3", after: 2_500 });
    assert.deepEqual(await resolve("far.example"), ["192.0.2.3"]);
  });

  it("in the hosts file needs no DNS", async () => {
    await writeFile(join(folder, "hosts"), "192.0.2.5 alias\n192.0.2.4\tcore.example Alias # hostAliases\n");
    assert.deepEqual(await resolve("alias"), ["192.0.2.4", "192.0.2.5"]);
    assert.deepEqual(dns.asked, []);
  });

  it("without an address says whether it is unknown or DNS failed", async () => {
    await assert.rejects(resolve("unknown.example"), /no IPv4 address/);
    dns.names.set("broken.example", "servfail");
    await assert.rejects(resolve("broken.example"), /server failed \(ESERVFAIL\)/);
  });
});

it("ndots decides whether a name is first asked for as it is, and a final dot skips the search", () => {
  assert.deepEqual(searchNames("search a b.\noptions ndots:2", "x.y"), ["x.y.a", "x.y.b", "x.y"]);
  assert.deepEqual(searchNames("search a\noptions edns0 ndots:2", "x.y.z"), ["x.y.z", "x.y.z.a"]);
  assert.deepEqual(searchNames("search a\ndomain b\n; search c", "x.y"), ["x.y", "x.y.b"]);
  assert.deepEqual(searchNames("search .", "x"), ["x"]);
  assert.deepEqual(searchNames(ofPod, "x.y."), ["x.y"]);
});

it("comments and other families of a hosts file don't count", () => {
  assert.deepEqual(findInHosts("::1 core\n192.0.2.1 core", "core", 6), ["::1"]);
  assert.deepEqual(findInHosts("::1 core\n# 192.0.2.1 core\n192.0.2.2 other # core\r\n", "core"), []);
});
