import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../testkit/time/eventually.ts";
import { neverAborted } from "../../testkit/api/neverAborted.ts";
import { AgentsOnServer } from "../../testkit/programs/AgentsOnServer.ts";
import type { RunningAgent } from "../../testkit/programs/RunningAgent.ts";

const control = await useControlPlane(import.meta.url, { alone: true });

const validators = 100;
/** The numbers of changes, graceful failovers and crashes. `npm run test:long -- latency` runs at least 20 of each. */
const changes = Number(process.env["LATENCY_CHANGES"] ?? "10");
const handovers = Number(process.env["LATENCY_HANDOVERS"] ?? "3");
/** `off` disables the chart's admission policies. */
const fenced = process.env["FENCE"] !== "off";
const crashes = Number(process.env["LATENCY_CRASHES"] ?? "1");

// `npm run bench -- delays election` measures how long these take.
describe("the list of three agents on a real API server", { skip: control.skip }, () => {
  let scene: AgentsOnServer;
  let moves = 0;
  const signal = neverAborted;

  const stored = async (): Promise<ConfigMap> => {
    const { peers: namespace } = scene.chart;
    return scene.admin.get<ConfigMap>(
      { apiVersion: "v1", kind: "ConfigMap", namespace, name: "stellar-peers" },
      { signal },
    );
  };
  const epoch = async (): Promise<number> => Number((await stored()).data?.["revision"]?.split(".")[0]);
  const change = async (): Promise<void> => {
    moves += 1;
    const address = await scene.fleet.move(moves % validators, 1 + Math.floor(moves / validators));
    await eventually(`${address} is published`, patience, lists(address));
  };
  const lists = (address: string) => async (): Promise<boolean> =>
    ((await stored()).data?.["peers.txt"] ?? "").includes(`${address}:`);
  /** Ends the leader, and checks that its successor publishes the next change with a higher epoch. */
  const succeed = async (end: (leader: RunningAgent) => Promise<void>): Promise<RunningAgent> => {
    const leader = await scene.leader(longPatience);
    const next = await scene.start();
    await eventually("its successors are ready", longPatience, () => next.synced());
    await eventually("the leader is known", patience, () => next.log.about("leader.changed").length > 0);
    const before = await epoch();
    scene.forget(leader);
    await end(leader);
    await scene.leader(longPatience);
    await change();
    assert.ok((await epoch()) > before);
    return leader;
  };

  before(async () => {
    if (control.skip) return;
    scene = await AgentsOnServer.install(control, fenced);
    scene.fleet.namesPods = false;
    await scene.fleet.create(validators);
    for (let index = 0; index < 3; index += 1) await scene.start();
    await eventually("all validators are published", longPatience, lists("10.0.0.100"));
  });

  after(async () => {
    if (!control.skip) await scene.close();
  });

  it("follows each change of a slice", async () => {
    for (let round = 0; round < changes; round += 1) await change();
  });

  it("gets a new leader after the old one shuts down and releases the Lease", async () => {
    for (let round = 0; round < handovers; round += 1) {
      const { log } = await succeed((leader) => leader.stop());
      assert.equal(log.about("leader.released").length, 1);
    }
  });

  it("gets a new leader after a crash, which releases nothing", async () => {
    for (let round = 0; round < crashes; round += 1) {
      const { log } = await succeed((leader) => leader.crash());
      assert.deepEqual(log.about("leader.released"), []);
    }
  });
});
