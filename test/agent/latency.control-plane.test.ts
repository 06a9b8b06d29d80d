import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../control-plane/useControlPlane.ts";
import { eventually, patience } from "../lab/eventually.ts";
import { AgentsOnServer } from "../lab/fleet/AgentsOnServer.ts";
import type { RunningAgent } from "../lab/fleet/RunningAgent.ts";
import { summarize } from "../../tools/bench/measure/summarize.ts";

const control = await useControlPlane(import.meta.url, { alone: true });

const validators = 100;
/** The numbers of changes, graceful failovers and crashes. `npm run test:latency` runs at least 20 of each. */
const changes = Number(process.env["LATENCY_CHANGES"] ?? "10");
const handovers = Number(process.env["LATENCY_HANDOVERS"] ?? "3");
/** `off` disables the chart's admission policies, to measure their cost. */
const fenced = process.env["FENCE"] !== "off";
const crashes = Number(process.env["LATENCY_CRASHES"] ?? "1");

describe("how fast the list follows on a real API server", { skip: control.skip, timeout: 900_000 }, () => {
  let scene: AgentsOnServer;
  const signal = AbortSignal.timeout(900_000);

  const stored = async (): Promise<ConfigMap> => {
    const { peers: namespace } = scene.chart;
    return scene.admin.get<ConfigMap>(
      { apiVersion: "v1", kind: "ConfigMap", namespace, name: "stellar-peers" },
      { signal },
    );
  };
  const lists = (address: string) => async (): Promise<boolean> =>
    ((await stored()).data?.["peers.txt"] ?? "").includes(`${address}:`);
  const report = (t: TestContext, what: string, durations: readonly number[]): number => {
    const { median: p50, p99, most: max } = summarize(durations);
    const [median, high, most] = [p50, p99, max].map((value) => value.toFixed(0));
    t.diagnostic(`${what}: ${durations.length} times, median ${median} ms, p99 ${high} ms, most ${most} ms`);
    return p99;
  };
  /** Stops the leader, and resolves with the milliseconds until another agent leads. */
  const succeed = async (end: (leader: RunningAgent) => Promise<void>): Promise<number> => {
    const leader = await scene.leader(30_000);
    const next = await scene.start();
    await eventually("its successors are ready", patience, () => next.synced());
    await eventually("the leader is known", patience, () => next.log.about("leader.changed").length > 0);
    scene.forget(leader);
    const began = performance.now();
    const ended = end(leader);
    await scene.leader(30_000);
    const took = performance.now() - began;
    await ended;
    return took;
  };

  before(async () => {
    if (control.skip) return;
    scene = await AgentsOnServer.install(control, fenced);
    scene.fleet.namesPods = false;
    await scene.fleet.create(validators);
    for (let index = 0; index < 3; index += 1) await scene.start();
    await eventually("all validators are published", 30_000, lists("10.0.0.100"));
  });

  after(async () => {
    if (!control.skip) await scene.close();
  });

  it("writes the change of a slice within 1.5 s in 99 of 100 cases", async (t) => {
    const durations: number[] = [];
    for (let change = 1; change <= changes; change += 1) {
      const began = performance.now();
      const address = await scene.fleet.move(change % validators, 1 + Math.floor(change / validators));
      await eventually(`${address} is published`, patience, lists(address));
      durations.push(performance.now() - began);
    }
    assert.ok(report(t, "slice to ConfigMap", durations) < 1_500);
  });

  it("has a new leader within 1 s after the old one shuts down", async (t) => {
    const durations: number[] = [];
    for (let round = 0; round < handovers; round += 1)
      durations.push(await succeed((leader) => leader.stop()));
    assert.ok(report(t, "graceful failover", durations) < 1_000);
  });

  it("has a new leader within 16 s after a crash, which publishes with a higher epoch", async (t) => {
    const durations: number[] = [];
    for (let round = 0; round < crashes; round += 1) {
      const before = (await stored()).data?.["revision"] ?? "";
      durations.push(await succeed((leader) => leader.crash()));
      const address = await scene.fleet.move(round, 50 + round);
      await eventually("the new leader publishes", patience, lists(address));
      const revision = (await stored()).data?.["revision"] ?? "";
      assert.ok(Number(revision.split(".")[0]) > Number(before.split(".")[0]), `${before} then ${revision}`);
    }
    assert.ok(report(t, "failover after a crash", durations) < 16_000);
  });
});
