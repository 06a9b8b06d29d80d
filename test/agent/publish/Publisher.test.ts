import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import type { PodEvent } from "../../../agent/PodEvents.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { PublicationRefusedError } from "../../../agent/publish/PublicationRefusedError.ts";
import { Publisher } from "../../../agent/publish/Publisher.ts";
import { StepDownError } from "../../../lib/kube/election/StepDownError.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { unasked } from "../../../testkit/fixtures/unasked.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";

const three = [makePeer(1), makePeer(2), makePeer(3)];

/** A publisher during its term, with a dedicated API. */
class LeadingPublisher {
  readonly clock = new VirtualClock();
  readonly api = FaultyApi.inMemory(this.clock);
  readonly log = new RecordedLog();
  readonly counted: string[] = [];
  readonly events: PodEvent[] = [];
  peers: readonly Peer[] | undefined = three;
  age = 0;
  confinedTo: string | undefined;
  readonly publisher: Publisher;
  readonly #stop = new AbortController();
  #ended: Promise<unknown> = Promise.resolve();

  constructor() {
    const count = (what: string) => () => void this.counted.push(what);
    this.publisher = new Publisher({
      ...unasked,
      api: this.api,
      clock: this.clock,
      log: this.log,
      random: { next: () => 0.5 },
      configMap: { namespace: "stellar-system", name: "stellar-peers" },
      holder: "validators/v001-0/uid",
      view: {
        current: () =>
          this.peers && {
            peers: this.peers,
            omissions: [],
            ...(this.confinedTo !== undefined && { confinedTo: this.confinedTo }),
          },
        age: () => this.age,
        unchangedFor: () => 0,
      },
      events: { record: (event) => void this.events.push(event) },
      metrics: {
        written: count("written"),
        failed: count("failed"),
        conflict: count("conflict"),
        refused: count("refused"),
        restored: count("restored"),
        withholding: () => undefined,
        withheld: (reason) => void this.counted.push(`withheld ${reason}`),
      },
    });
  }

  lead(epoch = 7): this {
    this.#ended = this.publisher.lead({ epoch }, this.#stop.signal).then(
      () => "ended",
      (error: unknown) => error,
    );
    return this;
  }

  /** How the term ended. */
  ended(): Promise<unknown> {
    return this.#ended;
  }

  async close(): Promise<void> {
    this.#stop.abort(new Error("closed by the test"));
    await this.clock.advance(10);
    await this.#ended;
  }

  see(...peers: Peer[]): void {
    this.peers = peers;
    this.publisher.notify();
  }

  stored(): ConfigMap | undefined {
    return this.api.server.find(peersObjects.configMap);
  }

  revision(): string | undefined {
    return this.stored()?.data?.["revision"];
  }

  /** The reasons of the Events on the agent's pod. */
  reasons(): readonly string[] {
    return this.events.map((event) => event.reason);
  }

  count(what: string): number {
    return this.counted.filter((entry) => entry === what).length;
  }
}

let scene = new LeadingPublisher();

function open(stored?: ConfigMap): LeadingPublisher {
  scene = new LeadingPublisher();
  if (stored) scene.api.server.putAs("stellar-peer-provisioner", stored);
  return scene;
}

function failing(status: number, times: number, verb = "patch"): void {
  let left = times;
  scene.api.before = (call) => {
    if (call.verb === verb && (left -= 1) >= 0)
      throw new ApiError({ status, reason: "Failed", message: `status ${status}` });
  };
}

describe("Publisher", () => {
  afterEach(() => scene.close());

  it("publishes at once when its term starts", async () => {
    open(makeStored([], "0.0")).lead();
    await scene.clock.advance(10);
    assert.equal(scene.revision(), "7.1");
    assert.equal(
      scene.stored()?.metadata.annotations?.["peer-discovery.stellar.org/holder"],
      "validators/v001-0/uid",
    );
    assert.equal(scene.publisher.status().revision, "7.1");
    assert.equal(scene.log.about("peers.published").length, 1);
  });

  it("writes and reads nothing while nothing changes", async () => {
    open(makeStored(three, "5.2")).lead();
    await scene.clock.advance(600_000);
    assert.equal(scene.revision(), "5.2");
    const reads = scene.api.calls.filter(({ verb }) => verb === "get" || verb === "list").length;
    assert.equal(reads, 1, "read once, and watched from then on");
  });

  it("writes the first change after a quiet period quickly, and a storm once a second", async () => {
    open(makeStored(three, "7.1")).lead();
    await scene.clock.advance(10_000);
    scene.see(...three, makePeer(4));
    await scene.clock.advance(150);
    assert.equal(scene.revision(), "7.2");
    for (let index = 5; index < 105; index += 1) {
      scene.see(...three, makePeer(index));
      await scene.clock.advance(50);
    }
    await scene.clock.advance(1000);
    assert.ok(scene.count("written") <= 8, `${scene.count("written")} writes`);
    assert.ok(scene.stored()?.data?.["peers.json"]?.includes("v104"));
  });

  it("writes a full list that keeps changing only every other second, as etcd keeps each version", async () => {
    const networkPassphrase = "\u4e2d".repeat(1000);
    const full = Array.from({ length: 320 }, (_, index) => ({ ...makePeer(index), networkPassphrase }));
    open(makeStored(full, "7.1")).lead();
    await scene.clock.advance(10_000);
    for (let index = 400; index < 460; index += 1) {
      scene.see(...full, makePeer(index));
      await scene.clock.advance(1_000);
    }
    const written = scene.count("written");
    assert.ok(written >= 28 && written <= 31, `${written} writes in a minute`);
  });

  it("waits for a fresh view", async () => {
    open(makeStored([], "0.0"));
    scene.age = 60_000;
    scene.lead();
    await scene.clock.advance(20_000);
    assert.equal(scene.revision(), "0.0");
    assert.equal(scene.publisher.status().withheld?.reason, "no-picture");
    assert.equal(scene.log.about("peers.withheld").length, 1);
    scene.age = 100;
    await scene.clock.advance(6000);
    assert.equal(scene.revision(), "7.1");
    assert.equal(scene.publisher.status().withheld, undefined);
  });

  it("steps down for ten seconds after it could not read the list for two minutes, as another agent may", async () => {
    open(makeStored([], "0.0"));
    scene.api.trouble("ConfigMap", new ApiError({ status: 403, reason: "Forbidden", message: "may not" }));
    scene.lead();
    await scene.clock.advance(119_000);
    assert.equal(scene.publisher.status().withheld, undefined);
    await scene.clock.advance(6_000);
    const error = await scene.ended();
    assert.ok(error instanceof StepDownError);
    assert.equal(error.milliseconds, 10_000);
  });

  it("does not replace a whole list by its own namespace, if it sees no other", async () => {
    open(makeStored([makePeer(1), { ...makePeer(2), namespace: "bank" }], "6.1"));
    scene.confinedTo = makePeer(1).namespace;
    scene.see(makePeer(1));
    scene.lead();
    await scene.clock.advance(60_000);
    assert.equal(scene.revision(), "6.1");
    assert.equal(scene.publisher.status().withheld?.reason, "confined");
  });

  it("waits for a missing ConfigMap, logs that once, and writes when it exists", async () => {
    open().lead();
    await scene.clock.advance(60_000);
    const lines = scene.log.about("peers.withheld");
    assert.equal(lines.length, 1);
    assert.match(lines[0]?.message ?? "", /ConfigMap stellar-system\/stellar-peers does not exist/);
    scene.api.server.put(makeStored([], "0.0"));
    await scene.clock.advance(200);
    assert.equal(scene.revision(), "7.1");
  });

  it("writes to a ConfigMap that was deleted and recreated", async () => {
    open(makeStored([], "0.0")).lead();
    await scene.clock.advance(5000);
    scene.api.server.remove(peersObjects.configMap);
    await scene.clock.advance(2000);
    assert.equal(scene.publisher.status().withheld?.reason, "no-configmap");
    scene.api.server.put(makeStored([], "0.0"));
    await scene.clock.advance(2000);
    assert.equal(scene.revision(), "7.1");
  });

  it("retries until a write succeeds, and counts a write once if its answer was lost", async () => {
    open(makeStored([], "0.0")).lead();
    failing(503, 4);
    await scene.clock.advance(60_000);
    assert.equal(scene.revision(), "7.1");
    assert.equal(scene.count("failed"), 4);
    assert.equal(scene.log.about("peers.failed").filter((line) => line.level === "warn").length, 1);
    let lost = 1;
    scene.api.after = (call) => {
      if (call.verb === "patch" && (lost -= 1) === 0)
        throw new ApiError({ status: 0, reason: "Timeout", message: "no answer" });
    };
    scene.see(...three, makePeer(4));
    await scene.clock.advance(60_000);
    assert.equal(scene.revision(), "7.2");
  });

  it("obeys Retry-After", async () => {
    open(makeStored([], "0.0")).lead();
    let refused = 1;
    scene.api.before = (call) => {
      if (call.verb === "patch" && (refused -= 1) === 0)
        throw new ApiError({ status: 429, reason: "TooManyRequests", message: "slow", retryAfter: 40_000 });
    };
    await scene.clock.advance(39_900);
    assert.equal(scene.revision(), "0.0");
    await scene.clock.advance(200);
    assert.equal(scene.revision(), "7.1");
  });

  it("reads again after a conflict", async () => {
    open(makeStored([], "0.0"));
    let raced = 1;
    scene.api.before = (call) => {
      if (call.verb === "patch" && (raced -= 1) === 0) scene.api.server.put(makeStored([makePeer(9)], "6.3"));
    };
    scene.lead();
    await scene.clock.advance(200);
    assert.equal(scene.revision(), "7.1");
    assert.equal(scene.count("conflict"), 1);
  });

  it("writes within 200 ms if the server's copy of the Lease was outdated", async () => {
    open(makeStored([], "0.0")).lead();
    failing(422, 3);
    await scene.clock.advance(200);
    assert.equal(scene.revision(), "7.1");
    assert.equal(scene.log.about("peers.refused").length, 0);
  });

  const refusing = (status: number, message: string): void => {
    scene.api.before = (call) => {
      if (call.verb === "patch") throw new ApiError({ status, reason: "Refused", message });
    };
  };

  for (const status of [403, 413, 422])
    it(`retries with backoff if the server refuses its writes with ${status}, and logs the reason once`, async () => {
      open(makeStored([], "0.0")).lead();
      refusing(status, "no, and I say why");
      await scene.clock.advance(59_000);
      const [line, ...more] = scene.log.about("peers.refused");
      assert.match(line?.message ?? "", /refuses the list .*: no, and I say why$/);
      assert.deepEqual([more, scene.reasons()], [[], ["PublicationRefused"]]);
      assert.equal(scene.publisher.status().refused, "no, and I say why");
      const asked = scene.count("refused");
      assert.ok(asked >= 8 && asked <= 16, `asked ${asked} times in a minute`);
      scene.api.before = () => undefined;
      await scene.clock.advance(16_000);
      assert.equal(scene.revision(), "7.1");
      assert.equal(scene.publisher.status().refused, undefined);
    });

  it("steps down after a minute of refusals, for longer each time", async () => {
    open(makeStored([], "0.0"));
    refusing(403, "no");
    const waits: number[] = [];
    for (let epoch = 7; epoch < 12; epoch += 1) {
      scene.lead(epoch);
      await scene.clock.advance(80_000);
      const error = await scene.ended();
      assert.ok(error instanceof PublicationRefusedError && error.cause instanceof ApiError);
      waits.push(error.milliseconds);
    }
    assert.deepEqual(waits, [45_000, 90_000, 180_000, 225_000, 225_000]);
    assert.equal(scene.log.about("peers.refused").length, 1);
  });

  it("publishes a halved list only after a second check", async () => {
    open(makeStored([...three, makePeer(4), makePeer(5)], "7.1"));
    scene.see(makePeer(1));
    scene.lead();
    await scene.clock.advance(29_500);
    assert.equal(scene.revision(), "7.1");
    assert.equal(scene.publisher.status().withheld?.reason, "shrinking");
    await scene.clock.advance(1500);
    assert.equal(scene.revision(), "7.2");
  });

  it("names another writer and restores its own list at most every 30 s", async () => {
    open(makeStored(three, "7.1")).lead();
    scene.see(...three, makePeer(4));
    await scene.clock.advance(5000);
    const other = () => {
      const stored = scene.stored();
      assert.ok(stored);
      const data = { ...stored.data, "peers.json": "[]" };
      scene.api.server.putAs("stellar-operator", { ...stored, data } as ConfigMap);
    };
    for (let second = 0; second < 90; second += 1) {
      other();
      await scene.clock.advance(1000);
    }
    assert.ok(
      scene.count("restored") >= 3 && scene.count("restored") <= 4,
      `${scene.count("restored")} times`,
    );
    const warnings = scene.log.about("peers.conflict").filter((line) => line.level === "warn");
    assert.equal(warnings.length, 1);
    assert.equal(warnings[0]?.["writer"], "stellar-operator");
    assert.deepEqual(scene.reasons(), ["OtherWriter"]);
    assert.equal(scene.publisher.status().otherWriter, "stellar-operator");
    await scene.clock.advance(31_000);
    assert.ok(scene.stored()?.data?.["peers.json"]?.includes("v004"));
  });

  it("does not publish if the stored epoch is ahead", async () => {
    open(makeStored([], "29.1")).lead();
    await scene.clock.advance(60_000);
    assert.equal(scene.revision(), "29.1");
    assert.match(scene.publisher.status().withheld?.detail ?? "", /epoch 29, this leader has 7/);
  });

  it("stops with its term, even during a write", async () => {
    open(makeStored([], "0.0")).lead();
    scene.api.before = (call, signal) =>
      call.verb === "patch" ? scene.clock.sleep(9000, signal) : undefined;
    await scene.clock.advance(100);
    await scene.close();
    assert.equal(await scene.ended(), "ended");
    assert.equal(scene.revision(), "0.0");
    assert.equal(scene.publisher.status().epoch, undefined);
  });
});
