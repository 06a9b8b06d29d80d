import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { BodyBudget } from "../../../webhook/admission/BodyBudget.ts";

describe("the budget of bodies", () => {
  it("grants available bytes and reclaims released bytes", () => {
    const budget = new BodyBudget(100);
    const first = budget.open("a", assert.fail);
    const second = budget.open("a", assert.fail);
    assert.deepEqual([first.take(60), second.take(40), second.take(1)], [true, true, false]);
    first.release();
    first.release();
    assert.deepEqual([second.take(60), second.take(1)], [true, false]);
    assert.equal(first.take(1), false, "what was given back takes no more");
  });

  it("evicts the largest body of the address that holds the most, for an address that holds less", () => {
    const budget = new BodyBudget(100);
    const lost: string[] = [];
    const large = budget.open("attacker", () => lost.push("large"));
    const small = budget.open("attacker", () => lost.push("small"));
    const other = budget.open("server", () => lost.push("server's"));
    assert.ok(large.take(70) && small.take(30));
    assert.equal(other.take(10), true);
    assert.deepEqual(lost, ["large"]);
    assert.equal(large.take(1), false);
    assert.equal(other.take(40), true);
    assert.equal(small.take(30), false, "for it would then hold more");
    assert.deepEqual(lost, ["large"]);
  });

  it("never exceeds its limit, or lets the largest holder evict another", () => {
    const limit = 1_000;
    const step = fc.record({ body: fc.nat(11), bytes: fc.integer({ min: 1, max: 400 }), end: fc.boolean() });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
        const budget = new BodyBudget(limit);
        const held = new Map<number, number>();
        const addressOf = (body: number): number => body % 3;
        const heldBy = (address: number): number =>
          [...held].reduce((sum, [body, bytes]) => (addressOf(body) === address ? sum + bytes : sum), 0);
        let asking = -1;
        const open = (body: number) =>
          budget.open(String(addressOf(body)), () => {
            assert.ok(heldBy(addressOf(body)) > heldBy(addressOf(asking)), "the greedier one gives");
            held.delete(body);
          });
        const shares = new Map<number, ReturnType<typeof open>>();
        for (const { body, bytes, end } of steps) {
          asking = body;
          const known = held.has(body) ? shares.get(body) : undefined;
          const share = known ?? open(body);
          shares.set(body, share);
          if (share.take(bytes)) held.set(body, (held.get(body) ?? 0) + bytes);
          else if (!known) share.release();
          if (end) {
            share.release();
            held.delete(body);
          }
          assert.ok([...held.values()].reduce((sum, one) => sum + one, 0) <= limit);
        }
      }),
      { numRuns: 300 },
    );
  });
});
