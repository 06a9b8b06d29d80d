import assert from "node:assert/strict";
import { it } from "node:test";
import type { WatchEvent, WatchOptions } from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { eachCall } from "../../../../testkit/api/eachCall.ts";

const configMaps = { apiVersion: "v1", kind: "ConfigMap", namespace: "default" };

function configMap(name: string): KubeObject {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } };
}

function open(options: Partial<WatchOptions> = {}) {
  const clock = new VirtualClock();
  const api = new MemoryApi({ clock });
  const events: (WatchEvent<KubeObject> & { readonly at: number })[] = [];
  const settings = { resourceVersion: "", timeoutSeconds: 300, maxSilence: 400_000, ...eachCall, ...options };
  const ended = (async () => {
    for await (const event of api.watch(configMaps, settings))
      events.push({ ...event, at: clock.monotonic() });
  })();
  const received = () => events.map(({ type, at }) => `${type} at ${at}`);
  return { clock, api, events, received, ended };
}

it("a watch is silent until its timeout if the store does not change", async () => {
  const { clock, received, ended } = open();
  await clock.advance(299_999);
  assert.deepEqual(received(), []);
  await clock.advance(1);
  await ended;
  assert.deepEqual(received(), ["ENDED at 300000"]);
});

it("news elsewhere come as a bookmark each minute, and two seconds before the end", async () => {
  const { clock, api, received, ended } = open({ timeoutSeconds: 130 });
  await clock.advance(10);
  await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "elsewhere" } }, eachCall);
  await clock.advance(130_000);
  await ended;
  const bookmarks = ["BOOKMARK at 60000", "BOOKMARK at 120000", "BOOKMARK at 128000"];
  assert.deepEqual(received(), [...bookmarks, "ENDED at 130000"]);
});

it("silence is counted from the last event on", async () => {
  const { clock, api, received, events, ended } = open({ maxSilence: 1_000 });
  await clock.advance(900);
  await api.create(configMap("a"), eachCall);
  await clock.advance(5_000);
  await ended;
  assert.deepEqual(received(), ["ADDED at 900", "ENDED at 1900"]);
  assert.deepEqual(events.at(-1), { type: "ENDED", end: { reason: "silent" }, at: 1900 });
});

it("a watch that is open goes on when history is forgotten, a later one from there has expired", async () => {
  const { clock, api, received } = open();
  const { resourceVersion } = await api.list(configMaps, eachCall);
  await clock.advance(1);
  await api.create(configMap("a"), eachCall);
  api.expire();
  await api.create(configMap("b"), eachCall);
  await clock.advance(1);
  assert.deepEqual(received(), ["ADDED at 1", "ADDED at 1"]);
  const options = { resourceVersion, timeoutSeconds: 1, maxSilence: 1_000, ...eachCall };
  const later: WatchEvent<KubeObject>[] = [];
  for await (const event of api.watch(configMaps, options)) later.push(event);
  assert.deepEqual(later, [{ type: "ENDED", end: { reason: "expired" } }]);
});

it("a consumer that leaves early ends the watch", async () => {
  const { api } = open();
  await api.create(configMap("a"), eachCall);
  const options = { resourceVersion: "", timeoutSeconds: 300, maxSilence: 400_000, ...eachCall };
  for await (const event of api.watch(configMaps, options)) {
    assert.equal(event.type, "ADDED");
    break;
  }
});

it("the end of the history is kept", async () => {
  const { api } = open();
  const { resourceVersion } = await api.list(configMaps, eachCall);
  let last = await api.create({ ...configMap("busy"), data: { n: "0" } } as KubeObject, eachCall);
  for (let n = 1; n <= 20_000; n += 1) {
    const body = { data: { n: String(n) } };
    last = await api.patch({ ...configMaps, name: "busy" }, { type: "merge", body }, eachCall);
  }
  const from = async (version: string) => {
    const settings = { resourceVersion: version, timeoutSeconds: 1, maxSilence: 1_000, ...eachCall };
    for await (const event of api.watch(configMaps, settings)) return event;
    return undefined;
  };
  assert.deepEqual(await from(resourceVersion), { type: "ENDED", end: { reason: "expired" } });
  const recent = await from(String(Number(last.metadata.resourceVersion) - 5_000));
  assert.equal(recent?.type, "MODIFIED");
});
