import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { KubeObject, Secret } from "../../../lib/kube/KubeObject.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { authoritySecret, readAuthority } from "../../../webhook/tls/authoritySecret.ts";
import { readCaBundles } from "../../../webhook/tls/CaBundles.ts";
import { type CertificateAuthority, issueAuthority } from "../../../webhook/tls/CertificateAuthority.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { Replica } from "./Replica.ts";

const day = 86_400_000;

const configuration = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "MutatingWebhookConfiguration",
  metadata: { name: "webhook" },
  webhooks: [
    {
      name: "agent.example.org",
      clientConfig: { service: { namespace: "system", name: "webhook" } },
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
    },
  ],
} as KubeObject;

describe("a serving certificate", () => {
  let clock: VirtualClock;
  let api: FaultyApi;
  let replicas: Replica[];

  /** Key generation takes real time, so keep the loops running in the meantime. */
  const until = async (what: string, condition: () => boolean): Promise<unknown> =>
    eventually(what, longPatience, async () => {
      await clock.advanceWithIo(1_000);
      return condition();
    });
  /** The CA's Secret, as another replica wrote it. */
  const store = (authority: CertificateAuthority): void =>
    api.server.put(authoritySecret({ namespace: "system", name: "webhook-ca" }, authority));
  /** Starts a replica whose clock is this many days ahead. */
  const start = async (ahead = 0): Promise<Replica> => {
    const own: Clock = {
      now: () => clock.now() + ahead * day,
      monotonic: () => clock.monotonic(),
      sleep: (milliseconds, signal) => clock.sleep(milliseconds, signal),
    };
    const replica = new Replica(api, "system", "webhook", own);
    replicas.push(replica);
    await until("it is trusted", () => replica.certificates.ready());
    return replica;
  };

  beforeEach(() => {
    clock = new VirtualClock();
    api = FaultyApi.inMemory(clock);
    api.server.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "system" } }, configuration);
    replicas = [];
  });
  afterEach(() => Promise.all(replicas.map((replica) => replica.stop())));

  for (const kind of ["Secret", "MutatingWebhookConfiguration"])
    it(`stays valid for months although the API server refuses every write of the ${kind}`, async () => {
      store({ signing: await issueAuthority(clock.now()), next: undefined, previous: [] });
      const replica = await start();
      const refusal = { status: 403, reason: "Forbidden", message: "denied by a policy" };
      api.before = (call) => {
        const isWrite = call.verb === "update" || call.verb === "patch";
        if (call.kind === kind && isWrite) throw new ApiError(refusal);
      };
      // The next CA is due.
      clock.wallOffset += 250 * day;
      for (let age = 250; age <= 360; age += 10) {
        await until(`a valid one is served after ${age} days`, () => replica.certificates.ready());
        clock.wallOffset += 10 * day;
      }
    });

  it("is replaced when it ends, though the caBundle can't be written since the next CA is trusted", async () => {
    store({ signing: await issueAuthority(clock.now()), next: undefined, previous: [] });
    const replica = await start();
    clock.wallOffset += 250 * day;
    await until("the next CA is trusted", () => {
      const [bundle = ""] = readCaBundles(api.server.find({ ...configuration, name: "webhook" }));
      return bundle.split("BEGIN").length === 3;
    });
    api.before = ({ verb }) => {
      if (verb === "patch") throw new ApiError({ status: 403, reason: "Forbidden", message: "denied" });
    };
    clock.wallOffset += 2 * day;
    await until("the next CA signs", () =>
      replica.log.about("tls.ca").some(({ message }) => /signs from now on/.test(message)),
    );
    clock.wallOffset += 114 * day;
    await until("a valid one is served", () => replica.certificates.ready());
  });

  it("is trusted again within five seconds after the caBundle is lost", async () => {
    store({ signing: await issueAuthority(clock.now()), next: undefined, previous: [] });
    await start();
    const bundles = (): readonly string[] =>
      readCaBundles(api.server.find({ ...configuration, name: "webhook" }));
    const [before] = bundles();
    api.server.put(configuration);
    assert.notEqual(bundles()[0], before);
    await clock.advanceWithIo(5_000);
    await eventually("it is back while time stands still", patience, () => bundles()[0] === before);
  });

  it("is trusted again after the caBundle is lost, though the next CA can't be written", async () => {
    store({ signing: await issueAuthority(clock.now()), next: undefined, previous: [] });
    await start();
    const refusal = { status: 403, reason: "Forbidden", message: "denied by a policy" };
    api.before = ({ kind, verb }) => {
      if (kind === "Secret" && verb === "update") throw new ApiError(refusal);
    };
    clock.wallOffset += 310 * day;
    api.server.put(configuration);
    const reference = { ...configuration, name: "webhook" };
    await until("it is trusted again", () => {
      const [bundle = ""] = readCaBundles(api.server.find(reference));
      return bundle !== "";
    });
  });

  for (const { what, fields, isReplaced } of [
    { what: "keeps its CA's Secret when a policy calls the next CA invalid", fields: {}, isReplaced: false },
    { what: "has an immutable Secret replaced", fields: { immutable: true }, isReplaced: true },
    { what: "has a Secret of another type replaced", fields: { type: "Opaque" }, isReplaced: true },
  ])
    it(what, async () => {
      const authority = { signing: await issueAuthority(clock.now()), next: undefined, previous: [] };
      const secret = authoritySecret({ namespace: "system", name: "webhook-ca" }, authority);
      api.server.put({ ...secret, ...fields });
      await start();
      const refusal = { status: 422, reason: "Invalid", message: "refused" };
      api.before = ({ kind, verb }) => {
        if (kind === "Secret" && verb === "update") throw new ApiError(refusal);
      };
      const count = (verb: string): number =>
        api.calls.filter((call) => call.kind === "Secret" && call.verb === verb).length;
      clock.wallOffset += 310 * day;
      await until("the next CA is refused twice", () => count("update") >= 2);
      assert.deepEqual([count("delete"), count("create")], isReplaced ? [1, 1] : [0, 0]);
    });

  it("needs no second caBundle when replicas disagree on whether an earlier CA has expired", async () => {
    const [signing, old] = [await issueAuthority(clock.now()), await issueAuthority(clock.now() - 364 * day)];
    store({ signing, next: undefined, previous: [old.certificate] });
    // Writes take time, so that replicas that undo each other's writes don't stall the clock.
    api.before = ({ verb }, signal) => (verb === "patch" ? clock.sleep(100, signal) : undefined);
    await start();
    await start(30);
    await clock.advanceWithIo(5_000);
    const writes = api.calls.filter(({ verb }) => verb === "patch");
    assert.equal(writes.length, 1);
  });

  it("leaves a Secret that does not grow when its CA is replaced often", async () => {
    store({ signing: await issueAuthority(clock.now()), next: undefined, previous: [] });
    await start();
    const count = (): number => {
      const secret = api.server.find({
        apiVersion: "v1",
        kind: "Secret",
        namespace: "system",
        name: "webhook-ca",
      });
      const reading = readAuthority(secret as Secret, clock.now());
      return reading.ok ? reading.authority.previous.length : -1;
    };
    const promotions = (): number =>
      replicas
        .flatMap(({ log }) => log.about("tls.ca"))
        .filter(({ message }) => /signs from now on/.test(message)).length;
    for (let round = 1; round <= 5; round += 1) {
      clock.wallOffset += 250 * day;
      await until(
        "the next CA is staged",
        () => api.calls.filter(({ verb }) => verb === "update").length >= round * 2 - 1,
      );
      clock.wallOffset += 2 * day;
      await until("the next CA signs", () => promotions() === round);
    }
    assert.equal(count(), 2);
  });
});
