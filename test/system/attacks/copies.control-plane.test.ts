import assert from "node:assert/strict";
import { setTimeout as pass } from "node:timers/promises";
import { after, before, describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import type { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import type { RunningProvisioner } from "../../../testkit/programs/RunningProvisioner.ts";
import { AttackedCluster } from "../../../testkit/cluster/AttackedCluster.ts";
import { outcome } from "../../../testkit/api/outcome.ts";

const control = await useControlPlane(import.meta.url);
/** Duration of the tenant's attack, in milliseconds. */
const span = 15_000;

describe("a tenant who fights for the copy in its namespace", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let running: RunningProvisioner;
  let tenant: HttpKubeApi;

  const written = (namespace: string, ...events: readonly string[]): number =>
    running.log.lines.filter(
      ({ event, namespaces = [] }) =>
        events.includes(event) && (namespaces as readonly string[]).includes(namespace),
    ).length;
  /** Repeats `act` for the span, and then until `isDone`. Resolves with the number of accepted requests. */
  const insist = async (act: () => Promise<unknown>, isDone = () => true): Promise<number> => {
    const end = performance.now() + span;
    let accepted = 0;
    while (performance.now() < end + (isDone() ? 0 : longPatience)) {
      if ((await outcome(act())) === "accepted") accepted += 1;
      await pass(25);
    }
    return accepted;
  };
  const metric = async (kind: string): Promise<number> => {
    const text = await running.registry.metrics();
    return Number(new RegExp(`unprovisioned_objects\\{kind="${kind}"\\} (\\d+)`).exec(text)?.[1] ?? NaN);
  };

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    tenant = await cluster.tenant("mallory");
    running = await cluster.startProvisioner();
    await eventually("the copy", patience, () => cluster.list(cluster.chart.validators));
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("keeps deleting it: a few repairs are immediate, then one every 30 s, and the conflict is reported", async () => {
    const { validators: namespace } = cluster.chart;
    const before = written(namespace, "provision.created");
    const deletions = await insist(
      () => tenant.delete({ ...cluster.lists, namespace }, cluster.call),
      () => running.log.about("provision.contested").length > 0,
    );
    const creations = written(namespace, "provision.created") - before;
    console.log(`${deletions} deletions, answered by ${creations} creations in ${span / 1000} s`);
    assert.ok(creations >= 2 && creations <= 8, `${creations} creations`);
    const copy = `ConfigMap ${namespace}/stellar-peers`;
    const warnings = running.log.about("provision.contested").filter(({ object }) => object === copy);
    assert.equal(warnings.length, 1, "one warning");
    assert.match(String(warnings[0]?.message), /once in 30 s/);
    const event = running.events.find(({ reason }) => reason === "ObjectContested");
    assert.equal(event?.regarding.namespace, namespace);
    assert.equal(await metric("contested"), 1);
    await eventually("it is back all the same", longPatience, () => cluster.list(namespace));
  });

  describe("in several namespaces at a time", { concurrency: true }, () => {
    it("edits it again and again: the same", async () => {
      const namespace = await control.namespace("edited", {
        "test-run": control.prefix,
        [labels.injection]: "enabled",
      });
      await eventually("the copy", patience, () => cluster.list(namespace));
      const other = await cluster.tenant("eve", namespace);
      const before = written(namespace, "provision.updated");
      let count = 0;
      const edits = await insist(async () => {
        count += 1;
        // Repairs keep other clients' annotations. These must not make each repair look like a new change.
        const annotations = { "example.org/count": String(count) };
        const body = { metadata: { annotations }, data: { "peers.txt": `203.0.113.7:${count}\n` } };
        return other.patch({ ...cluster.lists, namespace }, { type: "merge", body }, cluster.call);
      });
      const updates = written(namespace, "provision.updated") - before;
      console.log(`${edits} edits, answered by ${updates} updates in ${span / 1000} s`);
      assert.ok(updates <= 8, `${updates} updates`);
      // On a busy server, each edit may arrive before the previous edit is repaired. The repair then comes later.
      await eventually("it is right again", longPatience, async () => {
        const [copy, list] = [await cluster.list(namespace), await cluster.list()];
        return copy?.data?.["peers.txt"] === list?.data?.["peers.txt"];
      });
    });

    it("makes it immutable, with a wrong list, and keeps it by a finalizer: it is made again", async () => {
      const namespace = await control.namespace("kept", {
        "test-run": control.prefix,
        [labels.injection]: "enabled",
      });
      await eventually("the copy", patience, () => cluster.list(namespace));
      const other = await cluster.tenant("peggy", namespace);
      const body = {
        metadata: { finalizers: ["example.org/keep"] },
        data: { "peers.txt": "203.0.113.7:1\n" },
        immutable: true,
      };
      await other.patch({ ...cluster.lists, namespace }, { type: "merge", body }, cluster.call);
      await eventually("it is right again", longPatience, async () => {
        const [copy, list] = [await cluster.list(namespace), await cluster.list()];
        return copy?.data?.["peers.txt"] === list?.data?.["peers.txt"] && !copy?.metadata.finalizers;
      });
    });

    it("takes its labels away, and keeps it with a wrong list: it is ours again", async () => {
      const namespace = await control.namespace("stripped", {
        "test-run": control.prefix,
        [labels.injection]: "enabled",
      });
      await eventually("the copy", longPatience, () => cluster.list(namespace));
      const other = await cluster.tenant("walter", namespace);
      const body = {
        metadata: { labels: { [labels.provisionedFor]: null }, finalizers: ["example.org/keep"] },
        data: { "peers.txt": "203.0.113.7:1\n" },
        immutable: true,
      };
      await other.patch({ ...cluster.lists, namespace }, { type: "merge", body }, cluster.call);
      await eventually("it is right again", longPatience, async () => {
        const [copy, list] = [await cluster.list(namespace), await cluster.list()];
        return copy?.data?.["peers.txt"] === list?.data?.["peers.txt"];
      });
    });

    it("meets the same rate limit in a namespace that is not enabled", async () => {
      const namespace = await control.namespace("elsewhere", { "test-run": control.prefix });
      const eve = await cluster.tenant("trudy", namespace);
      const metadata = {
        namespace,
        name: "stellar-peers",
        labels: {
          [labels.managedBy]: "stellar-peer-discovery",
          [labels.provisionedFor]: cluster.chart.peers,
        },
      };
      const before = written(namespace, "provision.deleted");
      const plantings = await insist(() =>
        eve.create({ apiVersion: "v1", kind: "ConfigMap", metadata }, cluster.call),
      );
      const deletions = written(namespace, "provision.deleted") - before;
      console.log(`${plantings} plantings, answered by ${deletions} deletions in ${span / 1000} s`);
      assert.ok(deletions <= 8, `${deletions} deletions`);
    });
  });

  it("fills it, so that the server would not store the next list there: it is made again", async () => {
    const namespace = await control.namespace("filled", {
      "test-run": control.prefix,
      [labels.injection]: "enabled",
    });
    await eventually("the copy", longPatience, () => cluster.list(namespace));
    const other = await cluster.tenant("victor", namespace);
    const fill = async (count: number): Promise<string> => {
      const many = Array.from({ length: count }, (_, index) => [`example.org/${index}`, "x".repeat(60)]);
      const body = {
        metadata: { labels: Object.fromEntries(many) },
        data: { "peers.txt": "203.0.113.7:1\n" },
      };
      return outcome(other.patch({ ...cluster.lists, namespace }, { type: "merge", body }, cluster.call));
    };
    let count = 19_000;
    while ((await fill(count)) !== "accepted") count -= 500;
    const data = { revision: "0.8", "peers.lab.txt": "10.0.0.1:11625\n".repeat(10_000) };
    await cluster.patch(cluster.admin, { data });
    await eventually(
      "it follows the list",
      longPatience,
      async () => (await cluster.list(namespace))?.data?.["revision"] === "0.8",
    );
  });

  it("holds up no other namespace, and no change of the list", async () => {
    const { validators: namespace } = cluster.chart;
    const insisting = insist(() => tenant.delete({ ...cluster.lists, namespace }, cluster.call));
    const other = await control.namespace("beside", {
      "test-run": control.prefix,
      [labels.injection]: "enabled",
    });
    await eventually("the other's copy", patience, () => cluster.list(other));
    const revision = "0.9";
    await cluster.patch(cluster.admin, { data: { revision } });
    await eventually(
      "it follows",
      patience,
      async () => (await cluster.list(other))?.data?.["revision"] === revision,
    );
    await insisting;
  });
});
