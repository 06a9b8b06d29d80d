import assert from "node:assert/strict";
import { afterEach, before, describe, it } from "node:test";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../control-plane/useControlPlane.ts";
import { freePort } from "../../lab/stage/freePort.ts";
import { eventually, patience } from "../../lab/eventually.ts";
import { summarize } from "../../../tools/bench/measure/summarize.ts";
import { objects } from "../discover/objects.ts";
import { ConnectingScene } from "./ConnectingScene.ts";
import { makeValidator } from "./makeValidator.ts";

const control = await useControlPlane(import.meta.url);
/**
 * Each round adds a validator. `npm test` checks the median, and `npm run test:confirmation` checks the 99th
 * percentile.
 */
const strict = process.env["LATENCY"] === "strict";
const rounds = strict ? 80 : 20;
const selector = "latency.example.org/validators=here";
const forever = new AbortController().signal;

/** A client of an unreachable API server. */
async function unreachable(): Promise<HttpKubeApi> {
  const connection = {
    server: new URL(`https://127.0.0.1:${await freePort()}`),
    credentials: async () => ({ tls: {}, headers: {} }),
    invalidate: () => undefined,
  };
  return new HttpKubeApi({ connection, clock: systemClock });
}

/** Adds one validator at a time, and returns the milliseconds that Core took to connect to each. */
async function measure(
  scene: ConnectingScene,
  change: (count: number) => Promise<unknown>,
): Promise<number[]> {
  await change(2);
  await eventually("Core is healthy", 60_000, () => scene.verdict() === "healthy");
  await eventually("Core is connected", patience, () => scene.confirmed() !== undefined);
  const took: number[] = [];
  for (let count = 3; count < 3 + rounds; count += 1) {
    // Make each change at a random time, not right after the agent last checked Core.
    await systemClock.sleep(100 + Math.random() * 400, forever);
    const before = scene.confirmed();
    const start = performance.now();
    await change(count);
    while (scene.confirmed() === before) {
      assert.ok(performance.now() - start < 10_000, `v${count} is not confirmed`);
      await systemClock.sleep(1, forever);
    }
    took.push(performance.now() - start);
  }
  return took;
}

function tell(what: string, { count, median, p99 }: ReturnType<typeof summarize>): string {
  const text = `${what}, ${count} times: p50 ${median.toFixed(0)} ms, p99 ${p99.toFixed(0)} ms`;
  console.log(text);
  return text;
}

describe("from a change to a confirmed connection of Core", { skip: control.skip, timeout: 300_000 }, () => {
  let namespace: string;
  const ends: (() => unknown)[] = [];

  before(async () => {
    if (!control.skip) namespace = await control.namespace("peers");
  });
  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  it("takes less than 0.5 s after a slice changes, including 0.2 s for the handshake", async () => {
    const admin = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    ends.push(() => admin.close());
    const call = { signal: AbortSignal.timeout(300_000) };
    const endpointsOf = (count: number) =>
      Array.from({ length: count }, (_, index) =>
        objects.endpoint(makeValidator(index + 1).ip, { pod: `v${index + 1}-0` }),
      );
    const labels = { "latency.example.org/validators": "here", "stellar-network": "testnet" };
    const slice = objects.slice("validators", endpointsOf(1), { namespace, name: "validators", labels });
    await admin.create<KubeObject>(slice, call);
    const { apiVersion, kind } = slice;
    const reference = { apiVersion, kind, namespace, name: "validators" };
    const api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    const scene = await ConnectingScene.open({ api, namespace, selector, validators: rounds + 2 });
    ends.push(() => scene.close());
    const took = summarize(
      await measure(scene, (count) =>
        admin.patch(reference, { type: "merge", body: { endpoints: endpointsOf(count) } }, call),
      ),
    );
    assert.ok((strict ? took.p99 : took.median) < 500, tell("by API", took));
  });

  it("takes less than 0.3 s after the mounted file changes, without the API", async () => {
    const api = await unreachable();
    const scene = await ConnectingScene.open({ api, selector, validators: rounds + 2 });
    ends.push(() => scene.close());
    const took = summarize(await measure(scene, (count) => scene.mount(count)));
    assert.ok((strict ? took.p99 : took.median) < 300, tell("by file", took));
  });
});
