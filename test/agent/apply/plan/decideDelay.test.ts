import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type DelayInput, decideDelay } from "../../../../agent/apply/plan/decideDelay.ts";
import type { PeerStatus } from "../../../../lib/contract/status/AgentStatus.ts";
import type { PeerState } from "../../../../lib/contract/status/statusCodes.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const nothing = { do: "nothing", dueIn: Infinity } as const;

function peer(state: PeerState, planned = true): PeerStatus {
  return { ...makeValidator(1), planned, state, attempts: 1 };
}

function next(differing: Partial<DelayInput>): number {
  const calm = { step: nothing, waitingFor: undefined, streak: 0, peers: [], sinceAction: Infinity };
  return decideDelay({ ...calm, ...differing });
}

describe("the next reconcile", () => {
  it("comes after 30 s if all is well", () => {
    assert.equal(next({ peers: [peer("connected"), peer("not-planned", false)] }), 30_000);
  });

  it("comes 0.1 s after each step", () => {
    assert.equal(next({ step: { do: "reload", mounted: "" } }), 100);
    assert.equal(next({ step: { do: "dial", peer: { ...makeValidator(1), tenants: [] } } }), 100);
  });

  it("comes when a retry is due, never at once and within 30 s", () => {
    assert.equal(next({ step: { do: "nothing", dueIn: 7_000 } }), 7_000);
    assert.equal(next({ step: { do: "nothing", dueIn: 0 } }), 100);
    assert.equal(next({ step: { do: "nothing", dueIn: 600_000 } }), 30_000);
  });

  for (const state of ["asked", "pending"] as const)
    it(`comes when a handshake should be complete (${state}), then soon again, then less often`, () => {
      const delays = [0, 100, 200, 225, 1_999, 2_000, 9_999, 10_000].map((sinceAction) =>
        next({ peers: [peer(state)], sinceAction }),
      );
      assert.deepEqual(delays, [225, 125, 100, 100, 100, 1_000, 1_000, 5_000]);
    });

  it("follows the handshake of a refused peer, too, so that its retry is not late", () => {
    assert.equal(
      next({ peers: [{ ...peer("unreached"), direction: "outbound" }], sinceAction: 2_000 }),
      1_000,
    );
  });

  it("does not come sooner for peers that are not planned or unreachable", () => {
    const peers = [peer("pending", false), peer("unreached")];
    assert.equal(next({ peers, sinceAction: 0 }), 30_000);
  });

  it("comes 2 s after the first good check, to confirm it", () => {
    for (const streak of [0, 1, 9]) assert.equal(next({ waitingFor: "proving", streak }), 2_000);
  });

  it("comes every second while Core starts, however long that takes", () => {
    for (const waitingFor of ["unreachable", "booting"]) {
      const delays = [0, 61, 100_000].map((streak) => next({ waitingFor, streak }));
      assert.deepEqual(delays, [1_000, 1_000, 1_000]);
    }
  });

  it("keeps coming every 5 s while an unhealthy Core may give a validator's slot to another peer", () => {
    assert.equal(next({ waitingFor: "not-synced", streak: 100, isCrowded: true }), 5_000);
  });

  it("comes every 5 s for a minute while Core is not healthy, then less often, up to 30 s", () => {
    const delays = [0, 1, 12, 13, 14, 15, 16, 17, 100].map((streak) =>
      next({ waitingFor: "not-synced", streak }),
    );
    assert.deepEqual(delays, [5_000, 5_000, 5_000, 7_500, 11_250, 16_875, 25_312.5, 30_000, 30_000]);
  });
});
