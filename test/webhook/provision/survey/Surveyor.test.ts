import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { labels } from "../../../../lib/contract/names.ts";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import { defaultElectionTiming } from "../../../../lib/kube/election/electionTiming.ts";
import { LeaderElector } from "../../../../lib/kube/election/LeaderElector.ts";
import type { KubeApi, WriteOptions } from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { systemRandom } from "../../../../lib/runtime/Random.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { RecordedLog } from "../../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { makePod, type PodTraits } from "../../../../testkit/fixtures/makePod.ts";
import { RunningProvisioner } from "../../../../testkit/programs/RunningProvisioner.ts";

const [minute, hour] = [60_000, 3_600_000];

const pod = { apiVersion: "v1", kind: "Pod" };

const enabled = { [labels.injection]: "enabled", fleet: "a" };

const call = { signal: new AbortController().signal };

function evictingProvisioner(api: KubeApi, clock: VirtualClock): RunningProvisioner {
  return new RunningProvisioner({
    api,
    clock,
    peersNamespace: "stellar-system",
    clusterRole: "agent",
    namespaceLabels: { fleet: "a" },
    remediation: "evict",
  });
}

/** Validators, each in its own namespace. `replace` stands in for their StatefulSets and the webhook. */
class EvictingApi extends MemoryApi {
  readonly evicted: string[] = [];
  replace: (name: string) => Promise<void> = () => Promise.resolve();
  /** Runs before the server handles an eviction, and can reject it. */
  before: (name: string) => Promise<void> = () => Promise.resolve();
  /** Refuses annotations on Leases. */
  forgets = false;

  override async evict({ name, namespace, uid }: Parameters<KubeApi["evict"]>[0]): Promise<void> {
    await this.before(name);
    const which = uid === undefined ? {} : { uid };
    await this.delete({ ...pod, namespace, name }, { ...call, ...which, gracePeriodSeconds: 0 });
    this.evicted.push(name);
    await this.replace(name);
  }

  override async update<T extends KubeObject>(object: T, options: WriteOptions): Promise<T> {
    if (this.forgets && object.kind === "Lease" && object.metadata.annotations)
      throw new ApiError({ status: 500, reason: "InternalError", message: "the disk is full" });
    return super.update(object, options);
  }

  async run(name: string, traits: PodTraits = {}): Promise<void> {
    const { metadata, ...rest } = makePod(name, { namespace: name, ...traits });
    const { uid: _uid, ...own } = metadata;
    await this.create({ ...rest, metadata: own }, call);
    await this.isReady(name, traits.ready);
  }

  async isReady(name: string, ready = true): Promise<void> {
    await this.setStatus({ ...pod, namespace: name, name }, makePod(name, { ready }).status, call);
  }
}

/** A replica of the webhook, which provisions while it leads. */
class Replica {
  readonly log = new RecordedLog();
  readonly provisioners: RunningProvisioner[] = [];
  readonly #ending = new AbortController();
  readonly #running: Promise<unknown>;

  constructor(identity: string, api: MemoryApi, clock: VirtualClock) {
    const elector = new LeaderElector({
      api,
      clock,
      random: systemRandom,
      log: this.log,
      timing: defaultElectionTiming,
      lease: { namespace: "stellar-system", name: "provisioner" },
      identity,
      create: true,
      onChange: () => undefined,
      lead: async (_term, signal) => {
        const provisioner = evictingProvisioner(api, clock);
        this.provisioners.push(provisioner);
        await clock.sleep(Infinity, signal).catch(() => undefined);
        await provisioner.stop();
      },
    });
    this.#running = elector.run(this.#ending.signal).catch(() => undefined);
  }

  /** Reasons for which it evicted nothing. */
  waits(): readonly string[] {
    return this.provisioners.flatMap(({ log }) =>
      log.about("eviction.waiting").map(({ message }) => message),
    );
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#running;
  }
}

describe("with remediation, validators without an agent", () => {
  let clock: VirtualClock;
  let api: EvictingApi;
  let replica: Replica;

  async function start(replace: (name: string) => Promise<void>): Promise<void> {
    clock = new VirtualClock();
    api = new EvictingApi({ clock });
    api.replace = replace;
    await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "stellar-system" } }, call);
    for (const name of ["v0", "v1", "v2", "v3"]) {
      await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels: enabled } }, call);
      await api.run(name);
    }
    replica = new Replica("one", api, clock);
  }
  afterEach(() => replica.stop());

  it("are evicted one by one, each once the last is ready again", async () => {
    await start(async (name) => {
      await api.run(name, { agent: "1", ready: false });
      void clock.sleep(5 * minute, call.signal).then(() => api.isReady(name));
    });
    await clock.advance(6 * minute);
    assert.deepEqual(api.evicted, ["v0"]);
    await clock.advance(hour);
    assert.deepEqual(api.evicted, ["v0", "v1", "v2", "v3"]);
    assert.equal(replica.provisioners.length, 1, "it leads all the time");
  });

  it("are evicted a minute after each other at the earliest, and the first a minute after the leader began", async () => {
    const times: number[] = [0];
    await start(async (name) => {
      times.push(clock.monotonic());
      await api.run(name, { agent: "1" });
    });
    await clock.advance(hour);
    assert.equal(times.length, 5);
    const pauses = times.slice(1).map((time, index) => time - (times[index] ?? 0));
    assert.ok(Math.min(...pauses) >= minute, pauses.join());
  });

  it("lose no second one where nothing replaces the first", async () => {
    await start(() => Promise.resolve());
    await clock.advance(hour);
    assert.deepEqual(api.evicted, ["v0"]);
    assert.equal(replica.waits().length, 1);
  });

  it("lose no second one to the next leaders either", async () => {
    await start(() => Promise.resolve());
    await clock.advance(5 * minute);
    for (const identity of ["two", "one"]) {
      await replica.stop();
      replica = new Replica(identity, api, clock);
      await clock.advance(5 * minute);
      assert.deepEqual(api.evicted, ["v0"]);
      assert.match(replica.waits().join(), /nothing has replaced the evicted pod v0\/v0/);
    }
    await api.run("v0", { agent: "1" });
    await clock.advance(5 * minute);
    assert.deepEqual(api.evicted, ["v0", "v1"]);
  });

  it("are left alone while the leader can't note whom it evicts", async () => {
    await start((name) => api.run(name, { agent: "1" }));
    api.forgets = true;
    await clock.advance(10 * minute);
    assert.deepEqual(api.evicted, []);
    assert.match(replica.waits().join(), /the disk is full/);
    api.forgets = false;
    await clock.advance(10 * minute);
    assert.deepEqual(api.evicted, ["v0", "v1", "v2", "v3"]);
  });

  it("are evicted later where the server refuses at first", async () => {
    await start((name) => api.run(name, { agent: "1" }));
    api.before = () =>
      Promise.reject(new ApiError({ status: 429, reason: "TooManyRequests", message: "a budget" }));
    await clock.advance(10 * minute);
    assert.deepEqual(api.evicted, []);
    api.before = () => Promise.resolve();
    await clock.advance(10 * minute);
    assert.deepEqual(new Set(api.evicted), new Set(["v0", "v1", "v2", "v3"]));
    assert.equal(api.evicted.length, 4);
  });

  it("are evicted where the server always refuses to evict another one", async () => {
    await start((name) => api.run(name, { agent: "1" }));
    api.before = async (name) => {
      if (name === "v0") throw new ApiError({ status: 429, reason: "TooManyRequests", message: "a budget" });
    };
    await clock.advance(10 * minute);
    assert.deepEqual(api.evicted, ["v1", "v2", "v3"]);
  });

  it("lose none that replaced another one of the same name a moment ago", async () => {
    await start((name) => api.run(name, { agent: "1" }));
    api.before = async (name) => {
      api.before = () => Promise.resolve();
      await api.delete({ ...pod, namespace: name, name }, { ...call, gracePeriodSeconds: 0 });
      await api.run(name, { agent: "1" });
    };
    await clock.advance(10 * minute);
    assert.deepEqual(api.evicted, ["v1", "v2", "v3"]);
  });

  it("are left alone where the replacement has no agent either, as if the webhook is not called", async () => {
    await start((name) => api.run(name));
    await clock.advance(hour);
    assert.deepEqual(api.evicted, ["v0"]);
  });
});

it("explains that it evicts nothing only where a validator lacks an agent", async () => {
  const clock = new VirtualClock();
  const api = new EvictingApi({ clock });
  for (const name of ["v0", "v1"])
    await api.create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels: enabled } }, call);
  await api.run("v0", { agent: "1" });
  // The Lease does not exist, so it can't be read.
  const provisioner = evictingProvisioner(api, clock);
  const explanations = (): number => provisioner.log.about("eviction.waiting").length;
  await clock.advance(5 * minute);
  assert.equal(explanations(), 0);
  await api.run("v1");
  await clock.advance(5 * minute);
  assert.equal(explanations(), 1);
  await provisioner.stop();
});
