import assert from "node:assert/strict";
import { it } from "node:test";
import type { Log } from "../../../lib/runtime/Log.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { ProbeServer } from "../../../lib/runtime/serving/ProbeServer.ts";
import { WebhookMetrics } from "../../../webhook/admission/WebhookMetrics.ts";

const silent: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

it("probes say what is missing, and metrics are Prometheus's text", async () => {
  const metrics = new WebhookMetrics("1.2.3");
  metrics.decided({ action: "inject", mode: "container", patch: [], warnings: [] }, false, 0.0002);
  metrics.refused("not-json");
  let missing: string[] = ["no certificate yet"];
  const server = new ProbeServer({
    host: "127.0.0.1",
    port: 0,
    liveness: () => [],
    readiness: () => missing,
    registry: metrics.registry,
    clock: systemClock,
    log: silent,
  });
  const base = `http://127.0.0.1:${await server.listen()}`;
  try {
    const unready = await fetch(`${base}/readyz`);
    assert.deepEqual([unready.status, await unready.text()], [503, "no certificate yet\n"]);
    missing = [];
    assert.equal((await fetch(`${base}/readyz`)).status, 200);
    assert.equal((await fetch(`${base}/healthz`)).status, 200);
    const text = await (await fetch(`${base}/metrics`)).text();
    assert.match(
      text,
      /stellar_peer_webhook_reviews_total\{action="inject",reason="container",dry_run="false"\} 1/,
    );
    assert.match(text, /stellar_peer_webhook_requests_refused_total\{reason="not-json"\} 1/);
    assert.match(text, /stellar_peer_webhook_build_info\{version="1.2.3"\} 1/);
  } finally {
    await server.close();
  }
});

it("a body that can't be parsed is no failure of the webhook", async (context) => {
  const server = new ProbeServer({
    host: "127.0.0.1",
    port: 0,
    liveness: () => [],
    readiness: () => [],
    registry: new WebhookMetrics("1.2.3").registry,
    clock: systemClock,
    log: silent,
  });
  const url = `http://127.0.0.1:${await server.listen()}/healthz`;
  context.after(() => server.close());
  const headers = { "content-type": "application/json" };
  for (const method of ["POST", "QUERY"])
    for (const body of ["", "{", " ".repeat(2_000)])
      assert.equal(
        (await fetch(url, { method, headers, body })).status,
        404,
        `${method} of ${body.length} bytes`,
      );
});
