import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { WatchEnd } from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { Reflector, type ReflectorOptions } from "../../../../lib/kube/reflector/Reflector.ts";
import { Heartbeat } from "../../../../lib/runtime/Heartbeat.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { ScriptedApi } from "../ScriptedApi.ts";

const collection = { apiVersion: "v1", kind: "ConfigMap" };

const closed: WatchEnd = { reason: "closed" };

const random = { next: () => 0.999 };

const object = (name: string, resourceVersion: number): KubeObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { namespace: "n", name, resourceVersion: String(resourceVersion), uid: name },
});

const list = (resourceVersion: number | "", ...items: KubeObject[]) => ({
  resourceVersion: String(resourceVersion),
  items,
});

const error = (status: number, reason = "Failed", retryAfter?: number) =>
  new ApiError({ status, reason, message: reason, ...(retryAfter !== undefined && { retryAfter }) });

const failed = (status: number, reason?: string, retryAfter?: number): WatchEnd => ({
  reason: "failed",
  error: error(status, reason, retryAfter),
});

const change = (type: "ADDED" | "MODIFIED" | "DELETED", object: KubeObject) => ({ type, object }) as const;

function setUp(
  maxAge = 30_000,
  more: Partial<Pick<ReflectorOptions, "watchDuration" | "maxSilence" | "relistOnFailure">> = {},
) {
  const clock = new VirtualClock();
  const api = new ScriptedApi(clock);
  const seen: string[] = [];
  const befores: number[] = [];
  const heartbeat = new Heartbeat("reflector", clock, 10_000);
  const reflector = new Reflector({
    api,
    clock,
    random,
    collection,
    maxAge,
    ...more,
    heartbeat,
    onChange: (before) => {
      befores.push(before);
      seen.push([...reflector.items().keys()].join(" "));
    },
    onFailure: (error) => seen.push(`failure ${error.reason}`),
    onRecovery: () => seen.push("recovery"),
  });
  const stop = new AbortController();
  const running = Promise.resolve()
    .then(() => reflector.run(stop.signal))
    .catch((error: unknown) => error);
  const end = async (): Promise<void> => {
    stop.abort(new Error("over"));
    assert.equal(await running, stop.signal.reason);
  };
  return { clock, api, seen, befores, heartbeat, reflector, end };
}

describe("Reflector", () => {
  it("lists again when the server comes back with an earlier version, as after a restored backup", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(100, object("a", 90)), list(80, object("a", 70)));
    api.watchScripts.push([{ after: 1_000, end: failed(0) }]);
    api.version = "80";
    await clock.advance(120_000);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "70");
    assert.ok(reflector.age() < 31_000);
    await end();
  });

  const unconverted = error(500, "conversion webhook for stellar.org/v1alpha1, Kind=StellarNode failed");

  it("opens a broken watch again although lists fail without a conversion webhook", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push(
      [{ after: 1_000, end: failed(0, "ConnectionFailed") }],
      [{ event: change("ADDED", object("b", 6)) }],
    );
    api.version = unconverted;
    await clock.advance(600_000);
    assert.deepEqual([...reflector.items().keys()], ["n/a", "n/b"]);
    assert.equal(reflector.failure(), undefined);
    assert.ok(reflector.age() <= 30_000, `${reflector.age()} ms`);
    await end();
  });

  it("still notices an earlier version if the first check of it failed without a conversion webhook", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(100, object("a", 90)), list(80, object("a", 70)));
    api.watchScripts.push([{ after: 1_000, end: failed(0) }]);
    api.version = unconverted;
    await clock.advance(4_000);
    assert.equal(api.watches.length, 2);
    api.version = "80";
    await clock.advance(120_000);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "70");
    await end();
  });

  it("opens no watch while checks of the version get no answer", async () => {
    const { clock, api, end } = setUp();
    api.listAnswers.push(list(5));
    api.watchScripts.push([{ after: 1_000, end: failed(0) }]);
    api.version = error(0, "Timeout");
    await clock.advance(60_000);
    assert.equal(api.watches.length, 1);
    await end();
  });

  it("gives each page of a list twice the time after a timeout, up to half a minute", async () => {
    const { clock, api, reflector, end } = setUp();
    const timeout = error(0, "Timeout");
    api.listAnswers.push(timeout, error(503), timeout, timeout, timeout, list(5));
    await clock.advance(100_000);
    assert.deepEqual(
      api.lists.map(({ options }) => options.deadline),
      [10_000, 20_000, 20_000, 30_000, 30_000, 30_000],
    );
    assert.equal(reflector.synced(), true);
    await end();
  });

  it("lists again within 40 s of a list whose answer is lost", async () => {
    const { clock, api, end } = setUp();
    const starts: number[] = [];
    api.list = async (_collection, { deadline = 0, signal }) => {
      starts.push(clock.monotonic());
      await clock.sleep(deadline, signal);
      throw error(0, "Timeout");
    };
    await clock.advance(600_000);
    const rounds = starts.slice(1).map((start, index) => start - (starts[index] ?? 0));
    assert.ok(Math.max(...rounds) <= 40_000, `${rounds.join()} ms`);
    await end();
  });

  it("gives a small collection no more time: nothing but a lost answer is late there", async () => {
    const { clock, api, end } = setUp(30_000, { relistOnFailure: true });
    api.listAnswers.push(error(0, "Timeout"));
    await clock.advance(100_000);
    assert.deepEqual([...new Set(api.lists.map(({ options }) => options.deadline))], [10_000]);
    await end();
  });

  it("treats a list that is older than its content as a failure", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list(10, object("a", 9)), list(8), list(11, object("a", 9), object("b", 11)));
    api.watchScripts.push([{ after: 1_000, end: { reason: "expired" } }]);
    await clock.advance(2_500);
    assert.deepEqual(seen, ["n/a", "failure InvalidAnswer"]);
    await clock.advance(5_000);
    assert.deepEqual([...reflector.items().keys()], ["n/a", "n/b"]);
    await end();
  });

  it("does not replace an object with an older one from a list", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list("", object("a", 9)), list("", object("a", 8)), list("", object("a", 10)));
    api.watchScripts.push([{ after: 1_000, end: { reason: "expired" } }]);
    await clock.advance(2_500);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "9");
    assert.deepEqual(seen, ["n/a", "failure InvalidAnswer"]);
    await clock.advance(5_000);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "10");
    await end();
  });

  it("accepts an older list after a minute, because the server was restored from a backup", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(10, object("a", 9)), list(5, object("b", 4)));
    api.watchScripts.push([{ after: 1_000, end: { reason: "expired" } }]);
    await clock.advance(60_000);
    assert.deepEqual([...reflector.items().keys()], ["n/a"]);
    await clock.advance(40_000);
    assert.deepEqual([...reflector.items().keys()], ["n/b"]);
    await end();
  });

  it("after it has accepted a restore, rejects the next older list for a minute again", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(10, object("a", 9)), list(5, object("b", 4)));
    const expires = [{ after: 1_000, end: { reason: "expired" } }] as const;
    api.watchScripts.push([...expires], [...expires]);
    while (!reflector.items().has("n/b")) await clock.advance(500);
    api.listAnswers.splice(0, Infinity, list(3, object("c", 2)));
    await clock.advance(55_000);
    assert.deepEqual([...reflector.items().keys()], ["n/b"]);
    await clock.advance(120_000);
    assert.deepEqual([...reflector.items().keys()], ["n/c"]);
    await end();
  });

  it("lists the latest state, then follows the events of a watch", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push([
      { after: 1_000, event: change("ADDED", object("b", 6)) },
      { after: 1_000, event: change("MODIFIED", object("a", 7)) },
      { after: 1_000, event: change("DELETED", object("b", 8)) },
    ]);
    assert.equal(reflector.synced(), false);
    assert.equal(reflector.age(), Infinity);
    await clock.advance(5_000);
    assert.deepEqual(seen, ["n/a", "n/a n/b", "n/a n/b", "n/a"]);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "7");
    assert.equal(reflector.synced(), true);
    assert.equal(api.lists[0]?.options.resourceVersion, undefined);
    assert.equal(api.watches[0]?.options.resourceVersion, "5");
    await end();
  });

  it("reports an empty collection once", async () => {
    const { clock, api, seen, end } = setUp();
    api.listAnswers.push(list(5));
    await clock.advance(120_000);
    assert.deepEqual(seen, [""]);
    await end();
  });

  it("stays fresh with one request per maxAge if nothing changes", async () => {
    const { clock, api, reflector, end } = setUp(30_000);
    api.listAnswers.push(list(5, object("a", 3)));
    let oldest = 0;
    for (let second = 0; second < 600; second += 1) {
      await clock.advance(1_000);
      oldest = Math.max(oldest, reflector.age());
    }
    assert.ok(oldest <= 30_000, `${oldest}`);
    assert.equal(api.lists.length, 1);
    assert.equal(api.watches.length, 21);
    await end();
  });

  it("uses the watchDuration of that moment for each watch, minus up to a tenth", async () => {
    let term = 3_600_000;
    const { clock, api, end } = setUp(30_000, { watchDuration: () => term });
    api.listAnswers.push(list(5, object("a", 3)));
    await clock.advance(3_000_000);
    assert.equal(api.watches.length, 1);
    assert.equal(api.watches[0]?.options.timeoutSeconds, 3_240);
    term = 60_000;
    await clock.advance(300_000);
    assert.equal(api.watches[1]?.options.timeoutSeconds, 54);
    await end();
  });

  it("reopens a watch after maxSilence without a failure", async () => {
    const { clock, api, seen, end } = setUp(30_000, { watchDuration: () => 3_600_000, maxSilence: 20_000 });
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push([{ after: 20_000, end: { reason: "silent" } }]);
    await clock.advance(30_000);
    assert.deepEqual(
      api.watches.map(({ at, options }) => [at, options.maxSilence]),
      [
        [0, 20_000],
        [20_000, 20_000],
      ],
    );
    assert.deepEqual(seen, ["n/a"]);
    await end();
  });

  it("lists again after each failure with relistOnFailure", async () => {
    const { clock, api, seen, end } = setUp(30_000, { relistOnFailure: true });
    api.listAnswers.push(list(5, object("a", 3)), list(9, object("a", 8)));
    api.watchScripts.push([{ after: 1_000, end: failed(503) }]);
    await clock.advance(10_000);
    assert.equal(api.lists.length, 2);
    assert.equal(api.watches[1]?.options.resourceVersion, "9");
    assert.deepEqual(seen, ["n/a", "failure Failed", "n/a", "recovery"]);
    await end();
  });

  it("reports the age of the previous content with each change", async () => {
    const { clock, api, befores, end } = setUp(30_000);
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push([
      { after: 7_000, event: change("ADDED", object("b", 6)) },
      { after: 4_000, event: change("MODIFIED", object("b", 7)) },
    ]);
    await clock.advance(12_000);
    assert.deepEqual(befores, [Infinity, 7_000, 4_000]);
    await end();
  });

  it("resumes from the last bookmark or event, without a list", async () => {
    const { clock, api, end } = setUp();
    api.listAnswers.push(list(5));
    api.watchScripts.push([
      { event: change("ADDED", object("a", 6)) },
      { after: 28_000, event: { type: "BOOKMARK", resourceVersion: "90" } },
    ]);
    api.watchScripts.push([{ event: change("ADDED", object("b", 95)) }]);
    await clock.advance(65_000);
    assert.deepEqual(
      api.watches.map((watch) => watch.options.resourceVersion),
      ["5", "90", "95"],
    );
    assert.equal(api.lists.length, 1);
    await end();
  });

  it("lists again if the version has expired, and reports missed changes", async () => {
    const { clock, api, seen, end } = setUp();
    api.listAnswers.push(list(5, object("a", 3), object("b", 4)), list(900, object("b", 4)));
    api.watchScripts.push([{ after: 2_000, end: { reason: "expired" } }]);
    await clock.advance(10_000);
    assert.equal(api.lists.length, 2);
    assert.equal(api.watches[1]?.options.resourceVersion, "900");
    assert.deepEqual(seen, ["n/a n/b", "n/b"]);
    await end();
  });

  it("keeps its content through errors, reports the first one and the recovery, and grows old meanwhile", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push([{ after: 1_000, end: failed(0, "ConnectionFailed") }]);
    for (let round = 0; round < 4; round += 1)
      api.watchScripts.push([{ end: failed(0, "ConnectionFailed") }]);
    await clock.advance(12_000);
    assert.deepEqual(seen, ["n/a", "failure ConnectionFailed"]);
    assert.deepEqual([...reflector.items().keys()], ["n/a"]);
    assert.equal(reflector.age(), 12_000);
    await clock.advance(40_000);
    assert.deepEqual(seen, ["n/a", "failure ConnectionFailed", "recovery"]);
    assert.equal(api.lists.length, 1, "an outage must not end in a list by everybody");
    await end();
  });

  it("backs off after failures, up to 30 s, with jitter", async () => {
    const { clock, api, end } = setUp();
    api.listAnswers.push(error(503));
    await clock.advance(200_000);
    const gaps = api.lists.slice(1).map((list, index) => list.at - (api.lists[index]?.at ?? 0));
    assert.deepEqual(
      gaps.slice(0, 7).map((gap) => Math.round(gap / 100) / 10),
      [1, 2, 4, 8, 16, 30, 30],
    );
    await end();
  });

  it("obeys Retry-After", async () => {
    const { clock, api, heartbeat, end } = setUp();
    api.listAnswers.push(error(429, "TooManyRequests", 70_000), list(5));
    await clock.advance(69_000);
    assert.equal(api.lists.length, 1);
    assert.equal(heartbeat.overdue(), 0);
    await clock.advance(2_000);
    assert.equal(api.lists.length, 2);
    await end();
  });

  it("confirms its recovery within seconds after an outage", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list(5));
    api.watchScripts.push([{ after: 1_000, end: failed(503) }]);
    await clock.advance(8_000);
    assert.deepEqual(seen, ["", "failure Failed", "recovery"]);
    assert.ok(reflector.age() < 2_000);
    assert.deepEqual(
      api.watches.map((watch) => watch.options.timeoutSeconds),
      [30, 5, 30],
    );
    await end();
  });

  it("is not fresh while it catches up after an outage, until a watch has ended normally", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push(
      [{ after: 1_000, end: failed(0, "ConnectionFailed") }],
      [
        { event: change("MODIFIED", object("a", 6)) },
        { after: 100, event: { type: "BOOKMARK", resourceVersion: "7" } },
        { after: 100, event: change("MODIFIED", object("a", 8)) },
      ],
    );
    await clock.advance(2_050);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "6");
    assert.equal(reflector.age(), 2_050);
    await clock.advance(4_000);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "8");
    assert.deepEqual(seen.at(-1), "n/a");
    assert.ok(reflector.age() > 6_000, `${reflector.age()} ms`);
    await clock.advance(1_000);
    assert.equal(seen.at(-1), "recovery");
    assert.ok(reflector.age() < 1_100, `${reflector.age()} ms`);
    await end();
  });

  it("is not made fresh by an event after a long silence", async () => {
    const { clock, api, reflector, end } = setUp(30_000, { watchDuration: () => 3_600_000 });
    api.listAnswers.push(list(5, object("a", 3)));
    api.watchScripts.push([
      { after: 20_000, event: change("MODIFIED", object("a", 6)) },
      { after: 70_000, event: change("MODIFIED", object("a", 7)) },
    ]);
    await clock.advance(20_000);
    assert.equal(reflector.age(), 0);
    await clock.advance(70_000);
    assert.equal(reflector.age(), 70_000);
    await end();
  });

  it("treats a silent watch as a failure, and reopens it", async () => {
    const { clock, api, seen, end } = setUp();
    api.listAnswers.push(list(5));
    api.watchScripts.push([{ after: 31_000, end: { reason: "silent" } }]);
    await clock.advance(33_000);
    assert.deepEqual(seen, ["", "failure Timeout"]);
    assert.equal(api.watches.length, 2);
    await end();
  });

  it("lists again if the server does not know the version, because it may have been restored", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(500, object("a", 499)), list(20, object("b", 18)));
    api.watchScripts.push([{ end: failed(504, "Timeout") }]);
    await clock.advance(3_000);
    assert.ok(api.lists.length >= 2);
    assert.deepEqual([...reflector.items().keys()], ["n/a"], "one that is only behind");
    await clock.advance(97_000);
    assert.deepEqual([...reflector.items().keys()], ["n/b"], "one that stays so");
    await end();
  });

  it("backs off if a server ends each watch at once, and is not made fresh by that", async () => {
    const { clock, api, reflector, end } = setUp();
    api.listAnswers.push(list(5));
    for (let round = 0; round < 100; round += 1) api.watchScripts.push([{ end: closed }]);
    await clock.advance(29_000);
    assert.ok(api.watches.length <= 6, `${api.watches.length} watches`);
    assert.equal(reflector.age(), 29_000);
    assert.equal(api.lists.length, 1);
    await clock.advance(60_000);
    assert.ok(api.lists.length > 1, "a cache that nothing confirms must be listed again");
    await end();
  });

  it("backs off if every version has expired", async () => {
    const { clock, api, end } = setUp();
    api.listAnswers.push(list(5));
    for (let round = 0; round < 100; round += 1) api.watchScripts.push([{ end: { reason: "expired" } }]);
    await clock.advance(30_000);
    assert.ok(api.lists.length <= 6, `${api.lists.length} lists`);
    await end();
  });

  it("syncs once the resource is served", async () => {
    const { clock, api, seen, reflector, end } = setUp();
    api.listAnswers.push(error(404, "NotFound"), error(404, "NotFound"), list(7, object("a", 6)));
    await clock.advance(2_000);
    assert.equal(reflector.synced(), false);
    await clock.advance(10_000);
    assert.deepEqual(seen, ["failure NotFound", "n/a", "recovery"]);
    await end();
  });

  it("starts with a replay if there is no version, and drops what the replay lacks", async () => {
    const { clock, api, seen, end } = setUp();
    api.listAnswers.push(list("", object("a", 3)));
    api.watchScripts.push([{ after: 28_000, event: { type: "BOOKMARK", resourceVersion: "80" } }]);
    await clock.advance(29_000);
    assert.deepEqual(seen, ["n/a", ""]);
    assert.equal(api.watches[0]?.options.resourceVersion, "");
    await end();
  });

  it("is made fresh by a full watch, even with a clock that is a tenth slow, but not by a much shorter one", async () => {
    const ages = async (after: number): Promise<number> => {
      const { clock, api, reflector, end } = setUp();
      api.listAnswers.push(list(5, object("a", 3)));
      api.watchScripts.push([{ after, end: closed }], [{ after, end: closed }]);
      await clock.advance(2 * after + 100);
      const age = reflector.age();
      await end();
      return age;
    };
    assert.ok((await ages(27_300)) < 1_000);
    assert.ok((await ages(20_000)) > 35_000);
  });

  it("never replaces an object with an older one", async () => {
    const { clock, api, reflector, seen, end } = setUp();
    api.listAnswers.push(list("", object("a", 100)));
    api.watchScripts.push([
      { event: change("ADDED", object("a", 99)) },
      { event: { type: "BOOKMARK", resourceVersion: "101" } },
    ]);
    await clock.advance(1_000);
    assert.equal(reflector.items().get("n/a")?.metadata.resourceVersion, "100");
    assert.deepEqual(seen, ["n/a"]);
    await end();
  });

  it("removes nothing because of errors", async () => {
    const ends = fc.constantFrom<WatchEnd>(
      closed,
      { reason: "silent" },
      { reason: "expired" },
      failed(0),
      failed(401),
      failed(403),
      failed(404),
      failed(429, "TooManyRequests", 3_000),
      failed(500),
      failed(504),
    );
    const errors = fc.constantFrom(0, 401, 403, 404, 410, 429, 500, 503, 504);
    await fc.assert(
      fc.asyncProperty(fc.array(ends, { maxLength: 12 }), fc.array(errors), async (ends, statuses) => {
        const { clock, api, reflector, heartbeat, end } = setUp();
        api.listAnswers.push(list(5, object("a", 3), object("b", 4)));
        await clock.advance(0);
        api.listAnswers.splice(
          0,
          1,
          ...statuses.map((status) => error(status)),
          list(6, object("a", 3), object("b", 4)),
        );
        api.watchScripts.push(...ends.map((end) => [{ end }]));
        for (let step = 0; step < 20; step += 1) {
          await clock.advance(10_000);
          assert.deepEqual([...reflector.items().keys()], ["n/a", "n/b"]);
          assert.equal(heartbeat.overdue(), 0);
        }
        await end();
      }),
      { numRuns: 25 },
    );
  });
});
