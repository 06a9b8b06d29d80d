import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { annotations } from "../../lib/contract/names.ts";
import { summarize } from "../../tools/bench/measure/summarize.ts";
import { makePeer } from "../agent/publish/makePeer.ts";
import { makeStored } from "../agent/publish/makeStored.ts";
import { useControlPlane } from "../control-plane/useControlPlane.ts";
import { eventually, patience } from "../lab/eventually.ts";
import { AttackedCluster, type Caller } from "./AttackedCluster.ts";

const control = await useControlPlane(import.meta.url);
/** Writes of each kind, with and without the fence. `npm run test:fence` uses more. */
const writes = Number(process.env["FENCE_WRITES"] ?? "20");
const peers = Array.from({ length: 100 }, (_, index) => makePeer(index));

describe("what the fence costs on a real API server", { skip: control.skip, timeout: 300_000 }, () => {
  let cluster: AttackedCluster;
  let leader: Caller;
  let sequence = 0;

  async function time(act: () => Promise<unknown>): Promise<number> {
    const began = performance.now();
    await act();
    return performance.now() - began;
  }

  async function renew(epoch: number): Promise<number> {
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    const spec = {
      holderIdentity: leader.identity,
      leaseTransitions: epoch,
      leaseDurationSeconds: 15,
      renewTime,
    };
    const stored = await cluster.lease();
    return time(async () => {
      const written = {
        ...stored,
        apiVersion: "coordination.k8s.io/v1",
        kind: "Lease",
        metadata: { ...stored?.metadata },
        spec,
      };
      await leader.api.update(written, cluster.call);
    });
  }

  async function publish(epoch: number): Promise<number> {
    const revision = `${epoch}.${(sequence += 1)}`;
    const { data, metadata } = makeStored(peers, revision);
    const own = { [annotations.holder]: leader.identity, [annotations.revision]: revision };
    const body = { data, metadata: { annotations: { ...metadata.annotations, ...own } } };
    return time(() => leader.api.patch(cluster.lists, { type: "strategic", body }, cluster.call));
  }

  /** Medians, in milliseconds. */
  async function measure(epoch: number): Promise<readonly [renewal: number, publication: number]> {
    const [renewals, publications]: [number[], number[]] = [[], []];
    for (let round = 0; round < writes; round += 1) {
      renewals.push(await renew(epoch));
      publications.push(await publish(epoch));
    }
    return [summarize(renewals).median, summarize(publications).median];
  }

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    leader = await cluster.pod("leader");
    await cluster.openFence(leader);
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("is small for a renewal and for a publication", async () => {
    const epoch = await cluster.lead(leader);
    await eventually("the fence sees the leader", patience, () =>
      publish(epoch).then(
        () => true,
        () => false,
      ),
    );
    const fenced = await measure(epoch);
    for (const name of ["peers", "lease"])
      await control.kubectl([
        "delete",
        "validatingadmissionpolicybinding",
        `${cluster.chart.fullname}-${name}`,
      ]);
    const jump = async (): Promise<boolean> =>
      (await cluster.claim(leader.api, { leaseTransitions: epoch + 5 })) === "accepted";
    await eventually("the fence is gone", patience, jump);
    const free = await measure(epoch + 5);
    for (const [index, what] of ["a renewal of the Lease", "a publication of 100 peers"].entries())
      console.log(
        `${what}: ${fenced[index]?.toFixed(1)} ms with the fence, ${free[index]?.toFixed(1)} ms without`,
      );
    // Far above what was measured, as other processes share the machine.
    assert.ok(Math.max(...fenced) < Math.max(...free) + 100);
  });
});
