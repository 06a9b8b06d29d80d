import assert from "node:assert/strict";
import { it } from "node:test";
import { readDropPeer } from "../../../agent/core/readAnswer.ts";
import { readMessageCounts } from "../../../agent/core/readMessageCounts.ts";
import { readOwnQuorum } from "../../../agent/core/readOwnQuorum.ts";
import { readRefusedOutbound } from "../../../agent/core/readRefusedOutbound.ts";

const json = (value: unknown) => ({ status: 200, body: JSON.stringify(value) });

it("the quorum set includes the members of its inner sets", () => {
  const value = { t: 2, v: ["GA", { t: 1, v: ["GB", { t: 1, v: ["GC"] }] }] };
  const quorum = readOwnQuorum(json({ node: "GA", qset: { value } }));
  assert.deepEqual(quorum.ok && [quorum.value.nodeId, [...quorum.value.members]], ["GA", ["GA", "GB", "GC"]]);
});

it("a quorum set that is absent, empty or partly unknown is unreadable", () => {
  for (const qset of [null, { phase: "expired" }, { value: { v: [] } }, { value: { v: ["GA", { t: 1 }] } }])
    assert.equal(readOwnQuorum(json({ node: "GA", qset })).ok, false);
});

it("the count of refusals is its meter's, and unknown without it", () => {
  const metrics = { "overlay.outbound.cancel": { type: "meter", count: 3 } };
  assert.deepEqual(readRefusedOutbound(json({ metrics })), { ok: true, value: 3 });
  assert.equal(readRefusedOutbound(json({ metrics: null })).ok, false);
});

it("the counts of messages are known for all peers or for none", () => {
  const relay = { id: "GA", unique_flood_message_recv: 12, duplicate_flood_message_recv: 1 };
  const read = (outbound: object[]) =>
    readMessageCounts(json({ authenticated_peers: { inbound: null, outbound } }));
  assert.deepEqual(read([relay]), { ok: true, value: new Map([["GA", { unique: 12, duplicate: 1 }]]) });
  assert.equal(read([relay, { id: "GB" }]).ok, false);
});

it("a drop counts only if Core has found the peer", () => {
  assert.equal(readDropPeer({ status: 200, body: "Drop peer: GA" }).ok, true);
  assert.equal(readDropPeer({ status: 200, body: "Peer GA not found" }).ok, false);
});
