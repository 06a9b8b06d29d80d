import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import type { EventNote } from "../../../../lib/kube/EventRecorder.ts";
import type { KubeApi } from "../../../../lib/kube/KubeApi.ts";
import { AccountCheck } from "../../../../webhook/provision/survey/AccountCheck.ts";
import { planAccountChecks } from "../../../../webhook/provision/survey/planAccountChecks.ts";
import { RecordedLog } from "../../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { makePod } from "../../../../testkit/fixtures/makePod.ts";

const a = { namespace: "one", name: "validator" };

const b = { namespace: "two", name: "default" };

const now = 10_000_000;

describe("planAccountChecks", () => {
  it("asks for accounts that were never asked for", () => {
    assert.deepEqual(planAccountChecks([a, b], new Map(), now), [a, b]);
  });

  it("asks for one that is there every ten minutes, for a missing one every minute", () => {
    const since = (milliseconds: number, found: boolean) =>
      new Map([["one/validator", { at: now - milliseconds, found }]]);
    assert.deepEqual(planAccountChecks([a], since(599_999, true), now), []);
    assert.deepEqual(planAccountChecks([a], since(600_000, true), now), [a]);
    assert.deepEqual(planAccountChecks([a], since(59_999, false), now), []);
    assert.deepEqual(planAccountChecks([a], since(60_000, false), now), [a]);
  });
});

class RunningAccountCheck {
  readonly clock = new VirtualClock();
  readonly log = new RecordedLog();
  readonly events: EventNote[] = [];
  readonly asked: string[] = [];
  /** The error status that a request for each account returns, by name. */
  readonly failures: Map<string, number>;
  counts: ReadonlyMap<string, number> = new Map();
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;

  constructor(failures: Readonly<Record<string, number>> = {}) {
    this.failures = new Map(Object.entries(failures));
    const get = ({ name = "", namespace = "" }): Promise<object> => {
      this.asked.push(`${this.clock.monotonic() / 1_000} ${namespace}/${name}`);
      const status = this.failures.get(name);
      return status === undefined
        ? Promise.resolve({})
        : Promise.reject(new ApiError({ status, reason: "Failed", message: `status ${status}` }));
    };
    const pods = [
      makePod("v0", { agent: "1", account: "v" }),
      makePod("v1", { agent: "1", account: "v" }),
      makePod("w0", { agent: "1", account: "w" }),
      makePod("elsewhere", { agent: "1", account: "x", namespace: "not-enabled" }),
    ];
    const check = new AccountCheck({
      api: { get } as unknown as KubeApi,
      clock: this.clock,
      log: this.log,
      metrics: {
        namespaces: () => undefined,
        problems: () => undefined,
        pods: () => undefined,
        validators: () => undefined,
        unlisted: () => undefined,
        evicted: () => undefined,
        links: () => undefined,
        parameter: () => undefined,
        missingAccounts: (counts) => void (this.counts = counts),
      },
      events: { record: (note) => void this.events.push(note) },
      observe: () => ({ namespaces: new Map([["a", {}]]), injected: pods, bare: [] }),
    });
    this.#running = check.run(this.#stop.signal).catch((error: unknown) => error);
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }
}

describe("AccountCheck", () => {
  it("asks for each account of enabled namespaces once in ten minutes", async () => {
    const scene = new RunningAccountCheck();
    await scene.clock.advance(1_150_000);
    assert.deepEqual(
      scene.asked.map((line) => line.split(" ")[1]),
      ["a/v", "a/w", "a/v", "a/w"],
    );
    assert.deepEqual(scene.log.about("provision.account"), []);
    assert.equal(scene.counts.size, 0);
    await scene.end();
  });

  it("reports a missing account once, on each of its pods, and reports its return", async () => {
    const scene = new RunningAccountCheck({ v: 404 });
    await scene.clock.advance(200_000);
    assert.equal(scene.log.about("provision.account").length, 1);
    assert.deepEqual(
      scene.events.map(({ reason, regarding }) => `${reason} ${regarding.name}`),
      ["ServiceAccountMissing v0", "ServiceAccountMissing v1"],
    );
    assert.deepEqual([...scene.counts], [["a", 1]]);
    assert.equal(scene.asked.filter((line) => line.endsWith("/v")).length, 4);
    scene.failures.clear();
    await scene.clock.advance(70_000);
    assert.equal(scene.log.about("provision.account").length, 2);
    assert.equal(scene.counts.size, 0);
    await scene.end();
    assert.equal(scene.counts.size, 0);
  });

  it("does not treat an error as a missing account, and reports it once", async () => {
    const scene = new RunningAccountCheck({ v: 403, w: 403 });
    await scene.clock.advance(100_000);
    assert.deepEqual(scene.log.about("provision.account"), []);
    assert.equal(scene.log.about("provision.failed").length, 1);
    assert.equal(scene.counts.size, 0);
    await scene.end();
  });
});
