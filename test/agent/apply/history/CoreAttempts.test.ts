import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { CoreAttempts } from "../../../../agent/apply/history/CoreAttempts.ts";

const address = "10.0.0.2:11625";
const some = new Set([address]);
const none = new Set<string>();

/** Returns a CoreAttempts that always picks the longest delay. */
function remember(): CoreAttempts {
  const made = new CoreAttempts({ next: () => 1 });
  made.recordStart("first");
  return made;
}

/** Redials the address as early as allowed, and returns the intervals. */
function redial(made: CoreAttempts, times: number): readonly number[] {
  const waits: number[] = [];
  for (let now = 0; waits.length < times; now = made.dial(address)?.nextAt ?? 0) {
    made.dialed(address, now);
    waits.push((made.dial(address)?.nextAt ?? 0) - now);
  }
  return waits;
}

describe("the attempts at Core", () => {
  it("are empty at first", () => {
    const made = new CoreAttempts({ next: () => 0 });
    assert.equal(made.reload.state, "untried");
    assert.equal(made.dial(address), undefined);
  });

  it("back off from an unreachable peer, up to 10 minutes", () => {
    const waits = redial(remember(), 12);
    assert.deepEqual(waits.slice(0, 4), [1_000, 2_000, 4_000, 8_000]);
    assert.deepEqual(waits.slice(-2), [600_000, 600_000]);
  });

  it("do not extend the backoff of a peer that was dialed early", () => {
    const made = remember();
    for (let now = 0; now <= 120_000; now += 5_000) {
      made.dialed(address, now);
      made.prune(some, none, now);
    }
    const { attempts, lastAt, nextAt } = made.dial(address) ?? {};
    assert.deepEqual([attempts, lastAt, nextAt], [25, 120_000, 144_000]);
  });

  it("have jitter, so that a fleet spreads its dials", () => {
    const early = new CoreAttempts({ next: () => 0 });
    assert.equal(redial(early, 1)[0], 500);
  });

  it("are counted for each peer", () => {
    const made = remember();
    made.dialed(address, 0);
    made.dialed(address, 5_000);
    made.dialed("10.0.0.3:11625", 5_000);
    assert.equal(made.dial(address)?.attempts, 2);
    assert.equal(made.dial("10.0.0.3:11625")?.attempts, 1);
  });

  it("back off from failing reloads whatever is mounted, and start over after a success", () => {
    const made = remember();
    const waits = (["failed", "unsupported", "failed", "accepted", "failed"] as const).map((state, index) => {
      made.reloaded(`list ${index}`, state, 0);
      return made.reload.nextAt;
    });
    assert.deepEqual(waits, [30_000, 60_000, 120_000, 240_000, 30_000]);
  });

  it("are forgotten when Core restarts", () => {
    const made = remember();
    made.dialed(address, 0);
    made.reloaded("a", "unsupported", 0);
    assert.equal(made.recordStart("first"), false);
    assert.equal(made.reload.state, "unsupported");
    assert.equal(made.recordStart("second"), true);
    assert.equal(made.reload.state, "untried");
    assert.equal(made.dial(address), undefined);
  });

  it("do not count the first start as a restart", () => {
    assert.equal(new CoreAttempts({ next: () => 0 }).recordStart("first"), false);
  });

  it("are forgotten for peers that are no longer planned", () => {
    const made = remember();
    made.dialed(address, 0);
    made.prune(none, none, 1);
    assert.equal(made.dial(address), undefined);
  });

  it("are forgotten after a connection has held for 70 s", () => {
    const made = remember();
    made.dialed(address, 0);
    made.prune(some, some, 1_000);
    made.prune(some, some, 70_999);
    assert.equal(made.dial(address)?.attempts, 1);
    made.prune(some, some, 71_000);
    assert.equal(made.dial(address), undefined);
  });

  it("are kept for a peer that is connected only now and then", () => {
    const made = remember();
    made.dialed(address, 0);
    for (let now = 0; now < 600_000; now += 30_000) made.prune(some, now % 60_000 === 0 ? some : none, now);
    assert.equal(made.dial(address)?.attempts, 1);
  });
});
