import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import * as fc from "fast-check";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import { microTime } from "../../../../lib/kube/KubeObject.ts";
import type { Lease, LeaseSpec } from "../../../../lib/kube/election/Lease.ts";
import { Heartbeat } from "../../../../lib/runtime/Heartbeat.ts";
import { peersObjects } from "../../../../testkit/api/peersObjects.ts";
import { type RecordedCall, FaultyApi } from "../../../../testkit/api/FaultyApi.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { Candidate } from "../../../../testkit/programs/Candidate.ts";
import type { CandidateOptions } from "../../../../testkit/programs/Candidate.ts";

const minute = 60_000;
let clock = new VirtualClock();
let api = FaultyApi.inMemory(clock);
let candidates: Candidate[] = [];

function open(spec?: LeaseSpec): void {
  clock = new VirtualClock();
  api = FaultyApi.inMemory(clock);
  candidates = [];
  leaderClock = steadyClock;
  if (spec) write(spec);
}

function write(spec: LeaseSpec, labels: Readonly<Record<string, string>> = {}): void {
  const metadata = { namespace: "stellar-system", name: "stellar-peers", labels };
  const lease: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
  api.server.put(lease);
}

/** The leader's wall clock, which is decades behind. */
const steadyClock = (): number => clock.monotonic();
let leaderClock = steadyClock;

/** Renews the Lease as another leader would. */
function renew(holder: string, leaseTransitions = 1): void {
  const renewTime = microTime(leaderClock());
  write({ holderIdentity: holder, leaseDurationSeconds: 15, leaseTransitions, renewTime });
}

async function renewFor(milliseconds: number, holder = "leader"): Promise<void> {
  for (let left = milliseconds; left > 0; left -= 5000) {
    renew(holder);
    await clock.advance(Math.min(left, 5000));
  }
}

function candidate(identity: string, options: Partial<CandidateOptions> = {}): Candidate {
  const made = new Candidate({ api, clock, identity, ...options }).start();
  candidates.push(made);
  return made;
}

/** By default, a standby reads the Lease in the middle of each minute. */
function standby(identity: string, options: Partial<CandidateOptions> = {}): Candidate {
  return candidate(identity, { isCandidate: () => false, ...options });
}

function count(...verbs: readonly RecordedCall["verb"][]): number {
  return api.calls.filter(({ verb }) => verbs.includes(verb)).length;
}

function stored(): LeaseSpec | undefined {
  const lease: Lease | undefined = api.server.find(peersObjects.lease);
  return lease?.spec;
}

/** Returns the numbers in order, then repeats the last number forever. */
function drawn(...numbers: readonly number[]): { readonly next: () => number } {
  let index = 0;
  return { next: () => numbers[Math.min(index++, numbers.length - 1)] ?? 0 };
}

async function end(): Promise<void> {
  api.before = () => undefined;
  const ending = Promise.all(candidates.map((one) => one.stop()));
  await clock.advance(minute);
  await ending;
}

/** A standby, and a function that measures the milliseconds until it leads (Infinity if over two minutes). */
function timed(options: Partial<CandidateOptions> = {}): {
  readonly one: Candidate;
  readonly takeOver: () => Promise<number>;
} {
  let led = Infinity;
  const work: CandidateOptions["work"] = async (_term, signal) => {
    led = clock.monotonic();
    await clock.sleep(Infinity, signal);
  };
  const takeOver = async (): Promise<number> => {
    const since = clock.monotonic();
    await clock.advance(2 * minute);
    return led - since;
  };
  return { one: standby("one", { ...options, work }), takeOver };
}

describe("LeaderElector on standby", () => {
  afterEach(end);

  it("sends two requests in its first minute and then one a minute, opens no watch, and knows the leader", async () => {
    open();
    const one = standby("one");
    await renewFor(minute / 2 - 1);
    assert.deepEqual(one.elector.leadership(), { role: "unknown" });
    await renewFor(10 * minute);
    assert.deepEqual([count("get"), api.calls.length], [11, 11]);
    assert.deepEqual(one.elector.leadership(), { role: "following", holder: "leader" });
    await renewFor(minute, "next");
    assert.deepEqual(one.elector.leadership(), { role: "following", holder: "next" });
    assert.equal(one.log.about("leader.changed").length, 2);
  });

  it("reads twice a minute and leaves the Lease alone if the leader's clock is erratic", async () => {
    open();
    leaderClock = () => 3 * clock.monotonic();
    standby("one");
    await renewFor(10 * minute);
    assert.deepEqual([count("get"), api.calls.length], [20, 20]);
  });

  it("has a heartbeat every 15 s", async () => {
    open();
    const heartbeat = new Heartbeat("election", clock, 5001);
    standby("one", { heartbeat });
    for (let second = 0; second < 180; second += 1) {
      if (second % 5 === 0) renew("leader");
      await clock.advance(1000);
      assert.equal(heartbeat.overdue(), 0, `after ${second} s`);
    }
  });

  it("replaces a crashed leader within 15 to 75.5 s if there is no live candidate", async () => {
    const offset = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
    const alive = fc.integer({ min: 1, max: 4 * minute });
    const worst = { after: 0 };
    const property = fc.asyncProperty(offset, offset, alive, async (moment, jitter, alive) => {
      open();
      const { one, takeOver } = timed({ random: drawn(moment, jitter) });
      await renewFor(alive);
      renew("leader");
      const after = await takeOver();
      assert.deepEqual(one.epochs, [2]);
      assert.ok(after >= 15_000 && after <= 75_500, `${after} ms`);
      worst.after = Math.max(worst.after, after);
      await end();
    });
    // The last renewal comes a millisecond after the first of two reads, and the jitter is at its maximum.
    const slowest: [number, number, number] = [0.5, 1 - Number.EPSILON, minute / 2 + 1];
    // The last renewal is recent enough to skip the second read.
    const spared: [number, number, number] = [0.5, 0.5, 1.5 * minute - 7_000];
    await fc.assert(property, { numRuns: 60, examples: [slowest, spared] });
    assert.ok(worst.after > 75_000, `${worst.after} ms is the worst that was seen`);
  });

  it("takes an edit of the Lease between its two reads for a renewal, and checks again a minute later", async () => {
    const spec = { holderIdentity: "gone", leaseDurationSeconds: 15, leaseTransitions: 1 };
    open(spec);
    const { one, takeOver } = timed();
    await clock.advance(minute / 2 + 1);
    write(spec, { edited: "yes" });
    const after = await takeOver();
    assert.ok(after > minute && after <= minute + 15_500, `${after} ms`);
    assert.deepEqual(one.epochs, [2]);
  });

  it("takes a released Lease within 75.5 s if there is no live candidate", async () => {
    open();
    const { one, takeOver } = timed();
    await renewFor(minute / 2 + 1);
    write({ holderIdentity: "", leaseDurationSeconds: 1, leaseTransitions: 4 });
    const after = await takeOver();
    assert.ok(after <= 75_500, `${after} ms`);
    assert.deepEqual(one.epochs, [5]);
  });

  it("does not touch a Lease that a candidate takes in time", async () => {
    open({});
    const leader = candidate("leader");
    await clock.advance(1000);
    const next = candidate("next");
    for (let index = 0; index < 50; index += 1)
      standby(`s${index}`, { random: drawn((index * 0.618) % 1, 0.9) });
    await clock.advance(2 * minute);
    const before = count("list", "update");
    api.before = (call) => {
      const { spec } = (call.object ?? {}) as Partial<Lease>;
      if (spec?.holderIdentity === "leader") throw new ApiError({ status: 0, reason: "Gone", message: "" });
    };
    await clock.advance(30_000);
    assert.ok(next.acting && !leader.acting);
    assert.ok(count("list", "update") - before < 12, `${count("list", "update") - before} requests`);
    assert.ok(candidates.slice(2).every(({ epochs }) => epochs.length === 0));
    await clock.advance(minute);
    assert.equal(api.watching, 2);
  });

  it("elects one leader of two hundred with few requests if there is no live candidate", async () => {
    open();
    let seed = 1;
    const random = { next: () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647 };
    for (let index = 0; index < 200; index += 1) standby(`s${index}`, { random });
    await renewFor(minute);
    await clock.advance(minute);
    assert.equal(candidates.filter((one) => one.acting).length, 1);
    assert.equal(stored()?.leaseTransitions, 2);
    assert.ok(count("list", "watch") < 40, `${count("list", "watch")} lists and watches`);
    assert.equal(api.watching, 1);
  });

  it("returns to standby when another process leads", async () => {
    open({ holderIdentity: "gone", leaseDurationSeconds: 15, leaseTransitions: 6 });
    const one = standby("one", { random: drawn(0.5, 0.1) });
    const two = standby("two", { random: drawn(0.5, 0.9, 0.5) });
    await clock.advance(46_000);
    assert.deepEqual([one.epochs, two.epochs], [[7], []]);
    assert.equal(count("watch"), 2);
    assert.equal(api.watching, 1);
    assert.deepEqual(two.elector.leadership(), { role: "following", holder: "one" });
    const gets = count("get");
    await clock.advance(10 * minute);
    assert.equal(count("get") - gets, 11);
    assert.equal(count("watch"), 2);
  });

  it("stays a candidate until another process leads, whatever happens to the Lease", async () => {
    open({ holderIdentity: "gone", leaseDurationSeconds: 15 });
    const one = standby("one");
    const unavailable = new ApiError({ status: 503, reason: "ServiceUnavailable", message: "busy" });
    api.before = ({ verb }) => {
      if (verb === "update") throw unavailable;
    };
    await clock.advance(minute);
    assert.equal(api.watching, 1);
    api.server.remove(peersObjects.lease);
    await clock.advance(minute);
    assert.equal(api.watching, 1);
    renew("another");
    await clock.advance(100);
    assert.equal(api.watching, 0);
    assert.deepEqual(one.epochs, []);
  });

  it("becomes a candidate at once when chosen", async () => {
    open({});
    let isCandidate = false;
    const one = standby("one", { isCandidate: () => isCandidate });
    await clock.advance(1000);
    assert.equal(api.calls.length, 0);
    isCandidate = true;
    one.elector.notify();
    await clock.advance(1);
    assert.equal(api.watching, 1);
    await clock.advance(500);
    assert.ok(one.acting);
  });

  it("takes a Lease only after it was unchanged for 15 s as a candidate", async () => {
    open({ holderIdentity: "gone", leaseDurationSeconds: 15 });
    let isCandidate = false;
    const one = standby("one", { isCandidate: () => isCandidate });
    await clock.advance(31_000);
    renew("gone");
    await clock.advance(13_000);
    isCandidate = true;
    one.elector.notify();
    await clock.advance(14_900);
    assert.equal(count("update"), 0);
    await clock.advance(1000);
    assert.ok(one.acting);
  });

  it("ends its watch when no longer chosen", async () => {
    open();
    renew("leader");
    let isCandidate = true;
    const one = candidate("one", { isCandidate: () => isCandidate });
    await clock.advance(100);
    assert.equal(api.watching, 1);
    isCandidate = false;
    one.elector.notify();
    await clock.advance(1);
    assert.equal(api.watching, 0);
    await renewFor(10 * minute);
    assert.deepEqual([count("get"), count("list", "watch", "update")], [11, 2]);
  });

  it("leads until it loses the Lease when no longer chosen", async () => {
    open({});
    let isCandidate = true;
    const one = candidate("one", { isCandidate: () => isCandidate });
    await clock.advance(1000);
    isCandidate = false;
    one.elector.notify();
    await clock.advance(10 * minute);
    assert.ok(one.acting);
    assert.deepEqual(one.epochs, [1]);
    renew("another", 2);
    await clock.advance(100);
    assert.ok(!one.acting);
    assert.equal(api.watching, 0);
    assert.deepEqual(one.elector.leadership(), { role: "following", holder: "another" });
  });

  it("takes its own Lease back at the first read", async () => {
    open({ holderIdentity: "one", leaseDurationSeconds: 15, leaseTransitions: 6 });
    const one = standby("one");
    await clock.advance(minute / 2 + 100);
    assert.deepEqual(one.epochs, [6]);
  });

  it("keeps checking for a missing Lease, and logs that once", async () => {
    open();
    const one = standby("one");
    await clock.advance(5 * minute);
    assert.deepEqual(one.elector.leadership(), { role: "following", holder: "" });
    assert.equal(one.log.about("leader.failed").length, 1);
    write({ leaseTransitions: 9 });
    await clock.advance(76_000);
    assert.deepEqual(one.epochs, [10]);
  });

  it("logs an API failure once, retries every minute, and logs the next failure again", async () => {
    open();
    const one = standby("one");
    const refuse = (): void => {
      api.before = () => {
        throw new ApiError({ status: 403, reason: "Forbidden", message: "no" });
      };
    };
    refuse();
    await clock.advance(10 * minute);
    assert.equal(one.log.about("leader.failed").length, 1);
    assert.deepEqual([count("get"), api.calls.length], [10, 10]);
    api.before = () => undefined;
    await renewFor(minute);
    refuse();
    await clock.advance(minute);
    assert.equal(one.log.about("leader.failed").length, 2);
  });

  it("obeys Retry-After", async () => {
    open();
    standby("one");
    api.before = () => {
      throw new ApiError({ status: 429, reason: "TooManyRequests", message: "", retryAfter: 5 * minute });
    };
    await clock.advance(5 * minute + minute / 2 - 1);
    assert.equal(count("get"), 1);
    await clock.advance(1);
    assert.equal(count("get"), 2);
  });
});
