import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { publicationPatch } from "../../../agent/publish/ConfigMapClient.ts";
import {
  planPublication,
  type PublicationInput,
  type PublicationPlan,
} from "../../../agent/publish/planPublication.ts";
import { readStoredDocument } from "../../../agent/publish/readStoredDocument.ts";
import { annotations } from "../../../lib/contract/names.ts";
import { networkOf } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { hashPeers } from "../../../lib/contract/renderPeers.ts";
import { compareRevisions } from "../../../lib/contract/revision.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";

type Data = Record<string, string | null>;

const three = [makePeer(1), makePeer(2), makePeer(3)];

type Facts = Omit<PublicationInput["view"], "peers"> &
  PublicationInput["memory"] &
  Pick<PublicationInput, "now">;

function plan(stored: ConfigMap, peers: readonly Peer[], more: Partial<Facts> = {}): PublicationPlan {
  const { age = 0, confinedTo, unchangedFor = 0, now = 1_000_000, ...known } = more;
  const nothing = {
    epoch: 7,
    lastHash: undefined,
    restoredAt: -Infinity,
    shrink: undefined,
  };
  return planPublication({
    stored: readStoredDocument(stored),
    view: { peers, age, confinedTo, unchangedFor },
    memory: { ...nothing, ...known },
    now,
  });
}

function revisionOf(result: PublicationPlan): string {
  assert.equal(result.action, "write");
  return result.action === "write" ? `${result.revision.epoch}.${result.revision.sequence}` : "";
}

function reasonOf(result: PublicationPlan): string {
  return result.action === "withhold" ? result.reason : result.action;
}

function withData(stored: ConfigMap, data: Record<string, string>): ConfigMap {
  return { ...stored, data: { ...stored.data, ...data } };
}

describe("planPublication", () => {
  it("writes nothing without a change, in any order of the peers", () => {
    assert.equal(plan(makeStored(three, "7.4"), three.toReversed()).action, "nothing");
  });

  it("keeps an equal document of an older epoch", () => {
    assert.equal(plan(makeStored(three, "3.9"), three).action, "nothing");
  });

  it("continues the sequence within its epoch", () => {
    assert.equal(revisionOf(plan(makeStored(three, "7.4"), [...three, makePeer(4)])), "7.5");
  });

  it("begins a new epoch with sequence 1", () => {
    assert.equal(revisionOf(plan(makeStored(three, "6.40"), [...three, makePeer(4)])), "7.1");
  });

  it("fills an empty ConfigMap", () => {
    const empty = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "stellar-peers" } };
    const result = plan(empty, three);
    assert.equal(revisionOf(result), "7.1");
    assert.equal(result.action === "write" && result.restores, false);
  });

  it("accepts the provisioner's initial document", () => {
    const first = { ...makeStored([], "0.0"), metadata: { name: "stellar-peers" } };
    const result = plan(first, three);
    assert.equal(result.action === "write" && result.restores, false);
  });

  it("never writes below the stored epoch", () => {
    assert.equal(reasonOf(plan(makeStored(three, "8.1"), [...three, makePeer(4)])), "epoch-behind");
  });

  it("replaces an unreadable revision", () => {
    for (const revision of ["latest", ""])
      assert.equal(revisionOf(plan(withData(makeStored(three, "7.9"), { revision }), three)), "7.1");
  });

  it("takes nobody out while it sees only its own namespace, not even of a list that can't be read", () => {
    const confined = { confinedTo: "validators" };
    const others = [...three, { ...makePeer(4), namespace: "others" }];
    assert.equal(reasonOf(plan(makeStored(others, "7.9"), three, confined)), "confined");
    const imported = [...three, { ...makePeer(4), namespace: "others", cluster: "east", imported: true }];
    assert.equal(reasonOf(plan(makeStored(imported, "7.9"), three, confined)), "confined");
    assert.equal(reasonOf(plan(makeStored(three, "7.9"), three.slice(1), confined)), "write");
    for (const edit of [{ revision: "latest" }, { "peers.json": "[" }])
      assert.equal(reasonOf(plan(withData(makeStored(others, "7.9"), edit), three, confined)), "confined");
    assert.equal(
      reasonOf(plan(withData(makeStored([], "7.9"), { revision: "latest" }), three, confined)),
      "write",
    );
  });

  it("replaces a revision that was edited ahead of the fenced epoch", () => {
    const edited = withData(makeStored(three, "7.9"), { revision: "999.1" });
    assert.equal(revisionOf(plan(edited, three)), "7.1");
  });

  it("withholds a list that lost more than half until a second check 30 s later agrees", () => {
    const stored = makeStored([...three, makePeer(4), makePeer(5)], "7.1");
    const now = 1_000_000;
    const first = plan(stored, three.slice(0, 2), { now });
    assert.equal(reasonOf(first), "shrinking");
    const shrink = first.action === "withhold" ? first.shrink : undefined;
    assert.deepEqual(shrink, { count: 2, at: now });
    assert.ok(shrink);
    const at = (later: number, peers = three.slice(0, 2), age = 0) =>
      reasonOf(plan(stored, peers, { now: now + later, shrink, age }));
    assert.equal(at(29_999), "shrinking");
    assert.equal(at(30_000), "write");
    assert.equal(at(30_000, three.slice(0, 2), 30_000), "shrinking", "the view is from the first check");
    assert.equal(at(30_000, three.slice(0, 1)), "write", "a few more gone do not begin it again");
    assert.equal(at(30_000, []), "shrinking", "more than half of the rest is gone, too");
    assert.equal(at(1000, three), "write", "half and more is no shrinking");
  });

  it("counts the first check from the change of its own view, no matter who led then", () => {
    const stored = makeStored([...three, makePeer(4), makePeer(5)], "6.1");
    const after = (unchangedFor: number, age = 0) =>
      plan(stored, three.slice(0, 2), { now: 1_000_000, unchangedFor, age });
    assert.equal(reasonOf(after(30_000)), "write");
    assert.equal(reasonOf(after(30_000, 30_000)), "shrinking", "nothing was seen since");
    const early = after(20_000);
    assert.ok(early.action === "withhold");
    assert.equal(early.retryAt, 1_010_000);
  });

  it("withholds an empty list too", () => {
    assert.equal(reasonOf(plan(makeStored(three, "7.1"), [])), "shrinking");
  });

  it("restores its list at once, then at most every 30 s, but publishes changes at any time", () => {
    const foreign = withData(makeStored(three, "7.1"), { "peers.json": "[]" });
    const written = plan(makeStored([], "7.1"), three);
    assert.ok(written.action === "write");
    const lastHash = written.hash;
    const first = plan(foreign, three, { lastHash });
    assert.equal(first.action === "write" && first.restores, true);
    const again = { lastHash, restoredAt: 990_000 };
    assert.equal(reasonOf(plan(foreign, three, again)), "other-writer");
    assert.equal(reasonOf(plan(foreign, three, { ...again, now: 1_020_000 })), "write");
    assert.equal(reasonOf(plan(foreign, [...three, makePeer(4)], again)), "write");
  });

  it("reverts every kind of edit", () => {
    const stored = makeStored(three, "7.1");
    const edits: Record<string, ConfigMap> = {
      "a line more in peers.txt": withData(stored, { "peers.txt": "10.9.9.9:11625\n" }),
      "a foreign key": withData(stored, { extra: "x" }),
      "no hash": {
        ...stored,
        metadata: { ...stored.metadata, annotations: { [annotations.epoch]: "7" } },
      },
      "binary data": { ...stored, binaryData: { blob: "AA==" } },
      "broken JSON": withData(stored, { "peers.json": "[" }),
    };
    for (const [edit, configMap] of Object.entries(edits))
      assert.equal(reasonOf(plan(configMap, three)), "write", edit);
  });

  it("takes a later version's list for an agent's, and an edit of it for another's", () => {
    const peersJson = JSON.stringify([{ ...makePeer(1), altitude: 3 }]);
    const stored = makeStored([makePeer(1)], "7.1");
    const fields = [{ manager: "stellar-peer-agent", time: "2026-01-01T00:00:05Z" }];
    const later = (managedFields: typeof fields): ConfigMap => ({
      ...withData(stored, { "peers.json": peersJson }),
      metadata: {
        ...stored.metadata,
        managedFields,
        annotations: { ...stored.metadata.annotations, [annotations.hash]: hashPeers(peersJson) },
      },
    });
    assert.equal(readStoredDocument(later(fields)).foreign, false);
    const edit = { manager: "kubectl-edit", time: "2026-01-01T00:00:06Z" };
    assert.equal(readStoredDocument(later([...fields, edit])).foreign, true);
  });

  it("removes the keys of former networks and of other writers", () => {
    const stored = makeStored([makePeer(1), makePeer(2, "pubnet")], "7.1");
    const edited = { ...withData(stored, { extra: "x" }), binaryData: { blob: "AA==" } };
    const result = plan(edited, [makePeer(1), makePeer(3)]);
    assert.ok(result.action === "write");
    const patch = publicationPatch(readStoredDocument(edited), result, "ns/pod/uid");
    assert.equal(patch.type, "strategic");
    const body = patch.body as { metadata: { resourceVersion: string; annotations: object }; data: Data };
    assert.equal(body.metadata.resourceVersion, "1");
    assert.deepEqual(Object.keys(body.metadata.annotations).sort(), [
      annotations.epoch,
      annotations.hash,
      annotations.holder,
      annotations.revision,
    ]);
    assert.equal(body.data["peers.pubnet.txt"], null);
    assert.equal(body.data["extra"], null);
    assert.equal(body.data["peers.testnet.txt"], "10.0.0.2:11625\n10.0.0.4:11625\n");
    assert.equal(body.data["revision"], "7.2");
    assert.deepEqual((patch.body as { binaryData: Data }).binaryData, { blob: null });
  });

  it("never lets the revision decrease, no matter who leads and what they see", () => {
    const step = fc.record({
      newLeader: fc.boolean(),
      peers: fc.uniqueArray(fc.integer({ min: 0, max: 9 }), { maxLength: 10 }),
      edit: fc.constantFrom("none", "none", "peers", "annotations"),
      wait: fc.integer({ min: 0, max: 60_000 }),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        let stored = makeStored([], "0.0");
        let last = { epoch: 0, sequence: 0 };
        let state = { epoch: 1, lastHash: "", shrink: undefined as Facts["shrink"] };
        let now = 0;
        for (const { newLeader, peers, edit, wait } of steps) {
          now += wait;
          if (newLeader) state = { epoch: state.epoch + 1, lastHash: "", shrink: undefined };
          if (edit === "peers") stored = withData(stored, { "peers.json": "[]" });
          if (edit === "annotations") stored = { ...stored, metadata: { name: "stellar-peers" } };
          const wanted = peers.map((index) => makePeer(index));
          const result = plan(stored, wanted, { ...state, now });
          state.shrink = result.action === "withhold" ? result.shrink : undefined;
          if (result.action !== "write") continue;
          assert.ok(compareRevisions(result.revision, last) > 0);
          last = result.revision;
          state.lastHash = result.hash;
          stored = makeStored(wanted, revisionOf(result));
          assert.equal(plan(stored, wanted, { ...state, now }).action, "nothing", "written once, not twice");
        }
      }),
    );
  });
});

it("a list keeps the names of networks that it has", () => {
  const entry = { ...makePeer(1), networkPassphrase: "p" };
  const stated = { ...entry, network: "custom" };
  const discovered = { ...entry, network: networkOf("p"), statedNetwork: "custom" };
  const written = (listed: readonly Peer[]): unknown => {
    const result = plan(makeStored(listed, "6.1"), [discovered, makePeer(2)]);
    assert.ok(result.action === "write");
    return (JSON.parse(result.data["peers.json"] ?? "") as Peer[])[0]?.network;
  };
  assert.equal(written([stated]), "custom");
  assert.equal(written([discovered]), networkOf("p"));
  assert.equal(written([]), networkOf("p"));
});
