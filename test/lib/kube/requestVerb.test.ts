import assert from "node:assert/strict";
import { it } from "node:test";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { MemoryApiServer } from "../../../testkit/api/memory/MemoryApiServer.ts";

it("each request is reported once with its verb and status", async (t) => {
  const memory = new MemoryApi({ clock: systemClock });
  const server = await MemoryApiServer.start({ api: memory });
  t.after(() => server.close());
  const answered: string[] = [];
  const onAnswered = (verb: string, code: string): void => void answered.push(`${verb} ${code}`);
  const api = new HttpKubeApi({ clock: systemClock, connection: server.adminConnection, onAnswered });
  const signal = AbortSignal.timeout(10_000);
  const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "default", name: "a" } };
  const reference = { apiVersion: "v1", kind: "ConfigMap", namespace: "default", name: "a" };
  await api.create(configMap, { signal });
  await api.get(reference, { signal });
  await api.list({ apiVersion: "v1", kind: "ConfigMap" }, { signal });
  await api.patch(reference, { type: "merge", body: { data: {} } }, { signal });
  await api.delete(reference, { signal });
  await assert.rejects(api.get(reference, { signal }));
  const stop = new AbortController();
  const options = { signal: stop.signal, resourceVersion: "", timeoutSeconds: 60, maxSilence: 5_000 };
  const events = api.watch({ apiVersion: "v1", kind: "ConfigMap" }, options)[Symbol.asyncIterator]();
  await events.next();
  stop.abort();
  api.close();
  assert.deepEqual(answered, [
    "create 201",
    "get 200",
    "list 200",
    "patch 200",
    "delete 200",
    "get 404",
    "watch 200",
  ]);
});
