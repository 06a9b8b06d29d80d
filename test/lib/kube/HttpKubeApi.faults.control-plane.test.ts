import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { Collection, WatchEnd, WatchEvent } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { type Clock, systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { TcpProxy } from "../../../testkit/network/TcpProxy.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { neverAborted } from "../../../testkit/api/neverAborted.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { FaultyProxy } from "../../../testkit/network/FaultyProxy.ts";

const control = await useControlPlane(import.meta.url);

const namespaces = { apiVersion: "v1", kind: "Namespace" };

const system = { ...namespaces, name: "kube-system" };

const retryAfter = { "retry-after": "7" };

describe("HttpKubeApi with a failing server", { skip: control.skip }, () => {
  const ends: (() => unknown)[] = [];
  const signal = neverAborted;

  async function open(
    options: { readonly http1?: boolean; readonly clock?: Clock } = {},
  ): Promise<{ proxy: FaultyProxy; line: TcpProxy; api: HttpKubeApi }> {
    const { clock = systemClock } = options;
    const proxy = await FaultyProxy.open(control, options);
    const line = await TcpProxy.open(proxy.url);
    const { ca } = proxy;
    const connection = {
      server: new URL(line.url),
      credentials: async () => ({ tls: { ca }, headers: { authorization: `Bearer ${control.token}` } }),
      invalidate: () => undefined,
    };
    const api = new HttpKubeApi({ connection, clock });
    ends.push(() => proxy.close());
    ends.push(() => line.close());
    ends.push(() => api.close());
    return { proxy, line, api };
  }

  /** Returns the error that a call fails with. */
  async function failure(work: Promise<unknown>): Promise<ApiError> {
    const error = await work.then(
      () => assert.fail("it did not fail"),
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof ApiError, String(error));
    return error;
  }

  async function watchEnd(
    api: HttpKubeApi,
    resourceVersion: string,
    maxSilence = 30_000,
    collection: Collection = namespaces,
  ): Promise<WatchEnd> {
    for await (const event of api.watch(collection, {
      resourceVersion,
      timeoutSeconds: 1,
      maxSilence,
      signal,
    }))
      if (event.type === "ENDED") return event.end;
    return assert.fail("a watch ended without a reason");
  }

  /** A watch that is read in the background until it ends. */
  function watchOn(
    api: HttpKubeApi,
    maxSilence: number,
  ): { events: WatchEvent<KubeObject>[]; done: Promise<void> } {
    const events: WatchEvent<KubeObject>[] = [];
    const read = async (): Promise<void> => {
      for await (const event of api.watch(namespaces, {
        resourceVersion: "",
        timeoutSeconds: 60,
        maxSilence,
        signal,
      }))
        events.push(event);
    };
    return { events, done: read() };
  }

  afterEach(async () => {
    for (const end of ends.splice(0).toReversed()) await end();
  });

  it("makes one TLS handshake for all calls and watches over HTTP/2", async () => {
    const { proxy, api } = await open();
    const watches = Array.from({ length: 6 }, async () => watchEnd(api, ""));
    for (let call = 0; call < 40; call += 1) await api.get(system, { signal });
    await Promise.all(Array.from({ length: 20 }, async () => api.get(system, { signal })));
    assert.deepEqual(
      (await Promise.all(watches)).map((end) => end.reason),
      Array(6).fill("closed"),
    );
    assert.equal(proxy.handshakes, 1);
    assert.equal(proxy.requests.length, 66);
  });

  it("reuses its connections over HTTP/1.1", async () => {
    const { proxy, api } = await open({ http1: true });
    for (let call = 0; call < 40; call += 1) await api.get(system, { signal });
    assert.equal((await watchEnd(api, "")).reason, "closed");
    // The first connection finds that HTTP/2 is unavailable, and the second is reused.
    assert.ok(proxy.handshakes <= 2, `${proxy.handshakes} handshakes`);
  });

  for (const http1 of [false, true])
    it(`reads Retry-After of a 429, and a proxy's 5xx, over ${http1 ? "HTTP/1.1" : "HTTP/2"}`, async () => {
      const { proxy, api } = await open({ http1 });
      for (const status of [429, 500, 502, 503, 504]) {
        proxy.fault = () => ({ status, headers: retryAfter, body: "<html>busy</html>" });
        const error = await failure(api.get(system, { signal }));
        assert.deepEqual([error.status, error.retryAfter, error.transient], [status, 7_000, true]);
        const end = await watchEnd(api, "");
        assert.ok(end.reason === "failed" && end.error.status === status && end.error.retryAfter === 7_000);
      }
      proxy.fault = () => undefined;
      assert.equal((await api.get(system, { signal })).metadata.name, "kube-system");
      const versions = new Set(proxy.requests.map(({ httpVersion }) => httpVersion));
      assert.deepEqual([...versions], [http1 ? "1.1" : "2.0"]);
    });

  it("treats the real server's 410 as an expired version, before and within a watch", async () => {
    const { proxy, api } = await open();
    // The watch cache for this kind starts when the kind was defined, long after version 1.
    const nodes = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" };
    assert.equal((await watchEnd(api, "1", 30_000, nodes)).reason, "expired");
    proxy.fault = () => ({
      status: 410,
      body: JSON.stringify({ kind: "Status", reason: "Expired", code: 410 }),
    });
    assert.equal((await watchEnd(api, "1")).reason, "expired");
  });

  it("restarts a list whose version expires between two pages, up to three attempts", async () => {
    const { proxy, api } = await open();
    // Use a private collection, because other test files create namespaces while this test reads.
    const namespace = await control.namespace("pages");
    const maps = { apiVersion: "v1", kind: "ConfigMap", namespace };
    const names = ["a", "b", "c", "d", "e"];
    for (const name of names) await api.create({ ...maps, metadata: { name, namespace } }, { signal });
    const expired = JSON.stringify({ kind: "Status", reason: "Expired", code: 410, message: "too old" });
    let left = 2;
    proxy.fault = ({ path }) =>
      path.includes("continue=") && (left -= 1) >= 0 ? { status: 410, body: expired } : undefined;
    const list = await api.list(maps, { signal, pageSize: 2 });
    assert.deepEqual(
      list.items.map(({ metadata }) => metadata.name),
      names,
    );
    assert.ok(left < 0, "two pages were refused");
    left = Infinity;
    assert.equal((await failure(api.list(maps, { signal, pageSize: 2 }))).status, 410);
  });

  it("fails at its deadline without an answer, and keeps the connection", async () => {
    const clock = new VirtualClock();
    const { proxy, api } = await open({ clock });
    proxy.fault = () => "hang";
    let error: ApiError | undefined;
    void failure(api.get(system, { signal, deadline: 300 })).then((failed) => (error = failed));
    await eventually("the call is under way", patience, () => proxy.requests.length === 1);
    await clock.advanceWithIo(299);
    assert.ok(!error, "it failed before its deadline");
    await clock.advanceWithIo(1);
    const { status, reason } = await eventually("it fails", patience, () => error);
    assert.deepEqual([status, reason], [0, "Timeout"]);
    proxy.fault = () => undefined;
    await api.get(system, { signal });
    assert.equal(proxy.handshakes, 1);
  });

  it("replaces a dead connection within 15 s", async () => {
    const clock = new VirtualClock();
    const { proxy, line, api } = await open({ clock });
    await api.get(system, { signal });
    const watch = watchOn(api, 60_000);
    await eventually("the watch speaks", patience, () => watch.events.length > 0);
    line.hang();
    const call = failure(api.get(system, { signal, deadline: 2_000 }));
    await clock.advanceWithIo(2_000);
    assert.equal((await call).reason, "Timeout");
    await clock.advanceWithIo(13_000);
    await watch.done;
    const last = watch.events.at(-1);
    assert.ok(last?.type === "ENDED" && last.end.reason === "failed", JSON.stringify(last));
    line.mend();
    assert.equal((await api.get(system, { signal })).metadata.name, "kube-system");
    assert.equal(proxy.handshakes, 2);
  });

  it("ends a watch that never sends anything", async () => {
    const { proxy, api } = await open();
    proxy.fault = () => ({ status: 200, headers: { "content-type": "application/json" }, open: true });
    assert.equal((await watchEnd(api, "", 200)).reason, "silent");
    proxy.fault = () => ({ status: 200, body: '{"type":"ADDED","obj', open: true });
    assert.equal((await watchEnd(api, "", 200)).reason, "silent");
  });

  it("reports a broken connection, and opens a new one", async () => {
    const { proxy, line, api } = await open();
    const watch = watchOn(api, 60_000);
    await eventually("the watch speaks", patience, () => watch.events.length > 0);
    proxy.fault = ({ path }) => (path.includes("watch") ? undefined : "hang");
    const call = failure(api.get(system, { signal }));
    await eventually("the call is under way", patience, () => proxy.requests.length === 2);
    line.cut();
    assert.equal((await call).reason, "ConnectionFailed");
    await watch.done;
    const last = watch.events.at(-1);
    assert.ok(last?.type === "ENDED" && last.end.reason === "failed", JSON.stringify(last));
    line.mend();
    proxy.fault = () => undefined;
    await api.get(system, { signal });
    assert.equal(proxy.handshakes, 2);
  });

  it("rejects a truncated answer", async () => {
    const { proxy, api } = await open();
    proxy.fault = () => ({ status: 200, body: '{"kind":"Namespace","metad' });
    const error = await failure(api.get(system, { signal }));
    assert.deepEqual([error.reason, error.transient], ["InvalidAnswer", true]);
  });
});
