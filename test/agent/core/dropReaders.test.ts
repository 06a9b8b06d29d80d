import assert from "node:assert/strict";
import { it } from "node:test";
import { readDropPeer } from "../../../agent/core/readAnswer.ts";
import { readQuorumMembers } from "../../../agent/core/readQuorumMembers.ts";
import { readRefusedOutbound } from "../../../agent/core/readRefusedOutbound.ts";

const json = (value: unknown) => ({ status: 200, body: JSON.stringify(value) });

it("the quorum set includes the members of its inner sets", () => {
  const value = { t: 2, v: ["GA", { t: 1, v: ["GB", { t: 1, v: ["GC"] }] }] };
  assert.deepEqual(readQuorumMembers(json({ qset: { value } })), {
    ok: true,
    value: new Set(["GA", "GB", "GC"]),
  });
});

it("a quorum set that is absent, empty or partly unknown is unreadable", () => {
  for (const qset of [null, { phase: "expired" }, { value: { v: [] } }, { value: { v: ["GA", { t: 1 }] } }])
    assert.equal(readQuorumMembers(json({ qset })).ok, false);
});

it("the count of refusals is its meter's, and unknown without it", () => {
  const metrics = { "overlay.outbound.cancel": { type: "meter", count: 3 } };
  assert.deepEqual(readRefusedOutbound(json({ metrics })), { ok: true, value: 3 });
  assert.equal(readRefusedOutbound(json({ metrics: null })).ok, false);
});

it("a drop counts only if Core has found the peer", () => {
  assert.equal(readDropPeer({ status: 200, body: "Drop peer: GA" }).ok, true);
  assert.equal(readDropPeer({ status: 200, body: "Peer GA not found" }).ok, false);
});
