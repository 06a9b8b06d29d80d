import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { it } from "node:test";
import { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import { systemClock as clock } from "../../../../lib/runtime/Clock.ts";
import { RateLimitedReader } from "../../../../webhook/provision/links/RateLimitedReader.ts";

const list = { apiVersion: "v1", kind: "ConfigMap", namespace: "a", name: "list" };

const change = (name: string): string =>
  `${JSON.stringify({ type: "MODIFIED", object: { metadata: { namespace: "a", name } } })}\n`;

for (const [what, line] of Object.entries({
  changes: change("list"),
  "other objects": change("other"),
  "empty lines": "\n",
}))
  it(`a watch that is flooded with ${what} ends early, as expired`, async (t) => {
    const server = createServer((_request, response) => response.end(line.repeat(500)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const connection = {
      server: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
      credentials: async () => ({ tls: {}, headers: {}, agent: new Agent() }),
      invalidate: () => undefined,
    };
    const api = new HttpKubeApi({ connection, clock });
    t.after(() => {
      api.close();
      server.close();
    });
    const frozen = { ...clock, monotonic: () => 0, sleep: () => Promise.resolve() };
    const options = { resourceVersion: "1", timeoutSeconds: 60, maxSilence: 60_000, signal: t.signal };
    const events = [];
    for await (const event of new RateLimitedReader(api, frozen).watch(list, options)) events.push(event);
    assert.deepEqual(events.at(-1), { type: "ENDED", end: { reason: "expired" } });
    assert.ok(events.length <= 7, `${events.length} events`);
  });
