import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import type { DialRecord, ReloadRecord } from "../../../../agent/apply/history/CoreAttempts.ts";
import { decideStep, type Step, type StepInput } from "../../../../agent/apply/plan/decideStep.ts";
import type { DialAddress } from "../../../../agent/apply/plan/DialAddress.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const now = 100_000;

const target = (index: number): DialAddress => {
  const { ip, port, peerString, namespace } = makeValidator(index);
  return { ip, port, peerString, tenants: [namespace] };
};

const [one, two] = [target(1), target(2)];

const untried: ReloadRecord = {
  state: "untried",
  mounted: undefined,
  failures: 0,
  lastAt: -Infinity,
  nextAt: -Infinity,
};

function tried(state: ReloadRecord["state"], differing: Partial<ReloadRecord> = {}): ReloadRecord {
  return { state, mounted: "list", failures: 1, lastAt: now - 1_000, nextAt: now + 30_000, ...differing };
}

function dialed(nextAt: number): DialRecord {
  return { attempts: 1, lastAt: now - 1_000, nextAt };
}

interface Memory {
  readonly reload?: ReloadRecord;
  readonly dials?: Readonly<Record<string, DialRecord>>;
}

function decide(
  differing: Partial<Omit<StepInput, "attempts">>,
  { reload = untried, dials = {} }: Memory = {},
): Step {
  const attempts = { reload, dial: (peerString: string) => dials[peerString] };
  const input: StepInput = {
    setting: "auto",
    verdict: "healthy",
    planned: 4,
    missing: [one, two],
    mounted: "list",
    attempts,
    former: [],
    now,
  };
  return decideStep({ ...input, ...differing });
}

const nothing: Step = { do: "nothing", dueIn: Infinity };

const settings = ["auto", "http", "connect", "off"] as const;

describe("the next step", () => {
  for (const setting of settings)
    it(`is nothing while Core must not be touched (${setting})`, () => {
      assert.deepEqual(decide({ setting, verdict: "waiting" }), nothing);
    });

  it("is to dial the due peer that was dialed longest ago, or never, whatever the order of the list", () => {
    const due = (lastAt: number): DialRecord => ({ attempts: 3, lastAt, nextAt: now });
    const dials = { [one.peerString]: due(now - 5_000), [two.peerString]: due(now - 9_000) };
    assert.deepEqual(decide({}, { dials }), { do: "dial", peer: two });
    assert.deepEqual(decide({ missing: [one, two, target(3)] }, { dials }), {
      do: "dial",
      peer: target(3),
    });
  });

  it("is to dial a new address only after all who wait for longer than its tenant's former ones", () => {
    const dials = { [two.peerString]: { attempts: 3, lastAt: now - 5_000, nextAt: now } };
    const dialOf = (tenant: string, ago: number) => ({
      tenants: [tenant],
      at: now - ago,
      isConnected: false,
    });
    const [tenant = ""] = one.tenants;
    const after = (...former: StepInput["former"]): Step => decide({ former }, { dials });
    assert.deepEqual(after(dialOf(tenant, 9_000), dialOf(tenant, 100)), {
      do: "dial",
      peer: two,
    });
    assert.deepEqual(after(dialOf(tenant, 9_000)), { do: "dial", peer: one });
    assert.deepEqual(after(dialOf("elsewhere", 100)), { do: "dial", peer: one });
    const shared = { ...one, tenants: ["elsewhere", tenant] };
    const former = [dialOf("elsewhere", 100)];
    const step = decide({ former, missing: [shared, two] }, { dials });
    assert.deepEqual(step, { do: "dial", peer: shared }, "a tenant that lists it, too, delays nobody");
  });

  it("is nothing with the setting off", () => {
    assert.deepEqual(decide({ setting: "off" }), nothing);
  });

  for (const setting of ["auto", "http", "connect"] as const)
    for (const verdict of ["able", "healthy"] as const)
      it(`is to dial the first missing peer before any reload (${setting}, ${verdict})`, () => {
        assert.deepEqual(decide({ setting, verdict }), { do: "dial", peer: one });
      });

  it("is to dial the next peer if the first one is backing off", () => {
    const dials = { [one.peerString]: dialed(now + 1) };
    assert.deepEqual(decide({ setting: "connect" }, { dials }), { do: "dial", peer: two });
  });

  it("is nothing while all peers are backing off", () => {
    const dials = { [one.peerString]: dialed(now + 700), [two.peerString]: dialed(now + 300) };
    assert.deepEqual(decide({ setting: "connect" }, { dials }), { do: "nothing", dueIn: 300 });
  });

  it("is to dial again within 5 s while Core is not healthy and lacks half of its planned peers", () => {
    const record = { attempts: 9, lastAt: now - 4_000, nextAt: now + 500_000 };
    const dials = { [one.peerString]: record, [two.peerString]: record };
    const verdict = "able";
    assert.deepEqual(decide({ verdict }, { dials }), { do: "nothing", dueIn: 1_000 });
    assert.deepEqual(decide({ verdict, now: now + 1_000 }, { dials }), { do: "dial", peer: one });
    assert.deepEqual(decide({ verdict, planned: 5 }, { dials }), { do: "nothing", dueIn: 500_000 });
  });

  const reload: Step = { do: "reload", mounted: "list" };
  const nobody = { missing: [] };

  it("is a reload for a healthy Core if no dial is due, once per start of Core", () => {
    for (const setting of ["auto", "http"] as const) {
      assert.deepEqual(decide({ ...nobody, setting }), reload);
      assert.deepEqual(decide({ ...nobody, setting }, { reload: tried("accepted") }), nothing);
      assert.deepEqual(decide({ ...nobody, setting, verdict: "able" }), nothing);
    }
    assert.deepEqual(decide({ ...nobody, setting: "connect" }), nothing);
  });

  it("is a reload if all missing peers are backing off", () => {
    const dials = { [one.peerString]: dialed(now + 700), [two.peerString]: dialed(now + 300) };
    assert.deepEqual(decide({}, { dials }), reload);
  });

  it("is no reload if nothing is mounted", () => {
    assert.deepEqual(decide({ ...nobody, mounted: undefined }), nothing);
  });

  it("is another reload after the mounted list changed", () => {
    const changed = { ...nobody, mounted: "another" };
    assert.deepEqual(decide(changed, { reload: tried("accepted") }), { do: "reload", mounted: "another" });
    assert.deepEqual(decide(changed, { reload: tried("failed") }), { do: "reload", mounted: "another" });
  });

  it("after a 404, is no further reload with auto, but a retry with http", () => {
    const unsupported = tried("unsupported");
    assert.deepEqual(decide({ ...nobody, mounted: "another" }, { reload: unsupported }), nothing);
    const http = { ...nobody, setting: "http" } as const;
    assert.deepEqual(decide(http, { reload: unsupported }), { do: "nothing", dueIn: 30_000 });
    assert.deepEqual(decide(http, { reload: tried("unsupported", { nextAt: now }) }), reload);
  });

  it("is a retry after a failed reload", () => {
    assert.deepEqual(decide(nobody, { reload: tried("failed") }), { do: "nothing", dueIn: 30_000 });
    assert.deepEqual(decide(nobody, { reload: tried("failed", { nextAt: now }) }), reload);
  });

  it("is a reload only for a healthy Core, and a dial only for a missing peer that is due, whatever happened before", () => {
    const record = fc.record({
      state: fc.constantFrom("untried", "accepted", "unsupported", "failed"),
      mounted: fc.constantFrom(undefined, "list", "another"),
      failures: fc.nat({ max: 9 }),
      lastAt: fc.integer({ min: 0, max: now }),
      nextAt: fc.integer({ min: 0, max: 2 * now }),
    });
    const dial = fc.option(fc.integer({ min: 0, max: 2 * now }).map(dialed), { nil: undefined });
    const verdicts = fc.constantFrom("healthy", "able", "waiting");
    fc.assert(
      fc.property(
        fc.constantFrom(...settings),
        verdicts,
        record,
        dial,
        dial,
        (setting, verdict, reload, a, b) => {
          const dials = { ...(a && { [one.peerString]: a }), ...(b && { [two.peerString]: b }) };
          const step = decide({ setting, verdict }, { reload, dials });
          if (step.do === "reload") assert.ok(verdict === "healthy" && ["auto", "http"].includes(setting));
          if (step.do === "dial") {
            assert.ok(verdict !== "waiting" && setting !== "off");
            const { nextAt = now, lastAt = now } = dials[step.peer.peerString] ?? {};
            assert.ok(nextAt <= now || (verdict === "able" && now - lastAt >= 5_000));
          }
          if (step.do === "nothing") assert.ok(step.dueIn > 0);
        },
      ),
    );
  });
});
