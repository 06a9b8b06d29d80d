import { annotations } from "../../../lib/contract/names.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import { AttackedCluster, type Caller } from "../../../testkit/cluster/AttackedCluster.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import type { Figure } from "../../report/Figure.ts";
import { summarize } from "../../report/summarize.ts";
import { timeOf } from "../measure/timeOf.ts";

const peers = Array.from({ length: 100 }, (_, index) => makePeer(index));

interface Term {
  readonly cluster: AttackedCluster;
  readonly leader: Caller;
  readonly epoch: number;
}

async function renew({ cluster, leader, epoch }: Term): Promise<number> {
  const renewTime = new Date().toISOString().replace("Z", "000Z");
  const spec = {
    holderIdentity: leader.identity,
    leaseTransitions: epoch,
    leaseDurationSeconds: 15,
    renewTime,
  };
  const { metadata = {} } = (await cluster.lease()) ?? {};
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
  return timeOf(() => leader.api.update(lease, cluster.call));
}

async function publish({ cluster, leader, epoch }: Term, sequence: number): Promise<number> {
  const revision = `${epoch}.${sequence}`;
  const { data, metadata } = makeStored(peers, revision);
  const own = { [annotations.holder]: leader.identity, [annotations.revision]: revision };
  const body = { data, metadata: { annotations: { ...metadata.annotations, ...own } } };
  return timeOf(() => leader.api.patch(cluster.lists, { type: "strategic", body }, cluster.call));
}

/** Medians, in milliseconds. */
async function measureWrites(term: Term, writes: number): Promise<Record<"renewal" | "publication", number>> {
  await eventually("the server knows the leader", patience, () => publish(term, 1));
  const [renewals, publications]: [number[], number[]] = [[], []];
  for (let round = 0; round < writes; round += 1) {
    renewals.push(await renew(term));
    publications.push(await publish(term, 2 + round));
  }
  return { renewal: summarize(renewals).median, publication: summarize(publications).median };
}

/** A leader's writes with the chart's admission policies, against the same writes once their bindings are deleted. */
export async function measureFence(
  control: ControlPlane,
  { writes }: { readonly writes: number },
): Promise<readonly Figure[]> {
  const cluster = await AttackedCluster.install(control);
  try {
    const leader = await cluster.pod("leader");
    await cluster.openFence(leader);
    const epoch = await cluster.lead(leader);
    const fenced = await measureWrites({ cluster, leader, epoch }, writes);
    const bindings = ["peers", "lease"].map((name) => `${cluster.chart.fullname}-${name}`);
    await control.kubectl(["delete", "validatingadmissionpolicybinding", ...bindings]);
    await eventually("the fence is gone", patience, async () => {
      return (await cluster.claim(leader.api, { leaseTransitions: epoch + 5 })) === "accepted";
    });
    const free = await measureWrites({ cluster, leader, epoch: epoch + 5 }, writes);
    const common = { part: "fence", of: "leader" };
    return (["renewal", "publication"] as const).flatMap((write) => [
      {
        ...common,
        what: `${write}, ÷ one without the admission policies`,
        unit: "x",
        values: [fenced[write] / free[write]],
      },
      {
        ...common,
        what: `time that the admission policies add to a ${write}`,
        unit: "ms",
        values: [fenced[write] - free[write]],
      },
    ]);
  } finally {
    await cluster.close();
  }
}
