import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { decideDrop, type DropInput } from "../../../../agent/apply/slots/decideDrop.ts";
import type { OutboundPeer } from "../../../../agent/apply/slots/describeOutbound.ts";
import type { MessageCounts } from "../../../../agent/core/CoreApi.ts";

/** Public peers p1, p2, …; the first is the youngest. */
function crowd(count: number, ...differing: readonly Partial<OutboundPeer>[]): OutboundPeer[] {
  return Array.from({ length: count }, (_, index) => ({
    id: `p${index + 1}`,
    address: `198.18.0.${index + 1}:11625`,
    ageSeconds: index + 10,
    isListed: false,
    isSpared: false,
    ...differing[index],
  }));
}

/** What p1, p2, … have brought; nothing by default. */
function bringing(...differing: readonly Partial<MessageCounts>[]) {
  return new Map(crowd(9).map(({ id }, index) => [id, { unique: 0, duplicate: 0, ...differing[index] }]));
}

const full = {
  cause: "slots-full",
  setting: "auto",
  backoff: 0,
  id: "b",
  isOwnNamespace: true,
  quorumSet: new Set(["a"]),
  slots: 8,
  outbound: crowd(8),
  isForeignSlotTaken: false,
  isOutOfSync: false,
  messages: bringing(),
  neededId: undefined,
  sinceLast: 0,
  isUnsettled: false,
} as const;

/** The dropped node id, or why there is none. */
function outcome(differing: Partial<DropInput>): string {
  const { drop, reason } = decideDrop({ ...full, ...differing } as DropInput);
  return drop?.id ?? reason;
}

describe("making room", () => {
  const cases: readonly (readonly [string, Partial<DropInput>, string])[] = [
    ["drops the youngest of equals", { outbound: crowd(8).toReversed() }, "p1"],
    ["needs the setting auto", { setting: "dead" }, "disabled"],
    ["waits for the end of a backoff", { backoff: 1 }, "backoff"],
    ["is not for another namespace", { isOwnNamespace: false }, "foreign"],
    ["is for the quorum set in any namespace", { isOwnNamespace: false, quorumSet: new Set(["b"]) }, "p1"],
    ["needs the quorum set, even for a sibling", { quorumSet: undefined }, "no-quorum-set"],
    ["spares a listed peer", { outbound: crowd(8, { isListed: true }) }, "p2"],
    ["spares a peer that Core prefers", { outbound: crowd(8, { isSpared: true }) }, "p2"],
    ["spares the quorum set", { quorumSet: new Set(["p1", "p2"]) }, "p3"],
    ["needs an outbound peer", { slots: 0, outbound: [] }, "protected"],
    ["is needless once a slot is free", { outbound: crowd(7) }, "waiting"],
    ["needs a recent refusal", { sinceLast: 15_001 }, "waiting"],
    ["waits for the result of the last drop", { isUnsettled: true }, "waiting"],
    ["drops the peer that brings the fewest new messages", { messages: bringing({ unique: 1 }) }, "p2"],
    ["keeps a second path before an idle peer", { messages: bringing({ duplicate: 1 }) }, "p2"],
    [
      "does not drop a restored peer again",
      { neededId: "p1", slots: 2, outbound: crowd(2, { isSpared: true }, { isSpared: true }) },
      "needed",
    ],
    ["needs the counts of messages", { messages: undefined }, "no-counts"],
    [
      "waits for a new connection to bring something",
      { outbound: crowd(8).map((peer) => ({ ...peer, ageSeconds: 0 })) },
      "waiting",
    ],
    ["leaves Core's search for its quorum alone", { isOutOfSync: true }, "searching"],
    ["spares Core's latest try, even for a member", { isOutOfSync: true, quorumSet: new Set(["b"]) }, "p8"],
    [
      "gives other namespaces no second slot",
      { isOwnNamespace: false, quorumSet: new Set(["b"]), isForeignSlotTaken: true },
      "foreign-slot",
    ],
  ];
  for (const [sentence, differing, expected] of cases)
    it(sentence, () => assert.equal(outcome(differing), expected));

  it("leaves others half of the slots, rounded down, and at least one", () => {
    const kept = [1, 2, 3, 4, 5, 8, 9].map((slots) => {
      let outbound = crowd(slots);
      for (;;) {
        const { drop } = decideDrop({ ...full, slots, outbound });
        if (!drop) return outbound.filter(({ isListed }) => !isListed).length;
        outbound = outbound.map((peer) => (peer.id === drop.id ? { ...peer, isListed: true } : peer));
      }
    });
    assert.deepEqual(kept, [1, 1, 1, 2, 2, 4, 4]);
  });
});

describe("a dead connection", () => {
  const dead = { cause: "stale-connection", id: "b", address: "10.0.0.2:11625" } as const;

  it("is dropped with dead and auto, and not with never", () => {
    const outcomes = (["never", "dead", "auto"] as const).map((setting) => outcome({ ...dead, setting }));
    assert.deepEqual(outcomes, ["disabled", "b", "b"]);
  });

  it("is not dropped again during its backoff", () => {
    assert.equal(outcome({ ...dead, backoff: 1 }), "backoff");
  });
});
