import assert from "node:assert/strict";
import { after, afterEach, before, describe, it } from "node:test";
import { fitList } from "../../../agent/discover/plan/fitList.ts";
import { PublicationRefusedError } from "../../../agent/publish/PublicationRefusedError.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { patientCall } from "../../../testkit/api/neverAborted.ts";
import { AgentsOnServer } from "../../../testkit/programs/AgentsOnServer.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { PublishingCandidate } from "../../../testkit/programs/PublishingCandidate.ts";

const control = await useControlPlane(import.meta.url, { alone: true });
const successions = 20;

describe("publishing on a real API server, behind the fence", { skip: control.skip }, () => {
  let scene: AgentsOnServer;
  let made = 0;
  const candidates: PublishingCandidate[] = [];
  const call = patientCall;

  const named = (apiVersion: string, kind: string) => ({
    apiVersion,
    kind,
    namespace: scene.chart.peers,
    name: "stellar-peers",
  });
  const list = () => named("v1", "ConfigMap");
  const lease = () => named("coordination.k8s.io/v1", "Lease");
  const stored = async (): Promise<ConfigMap> => scene.admin.get<ConfigMap>(list(), call);
  const peers = (count: number) => Array.from({ length: count }, (_, index) => makePeer(index));
  const candidate = async (): Promise<PublishingCandidate> => {
    const { identity, token } = await scene.chart.agent(`publisher-${(made += 1)}`);
    const connection = control.connection(token);
    const one = new PublishingCandidate({
      connection,
      identity,
      namespace: scene.chart.peers,
    });
    candidates.push(one);
    return one;
  };
  const leading = async (count: number): Promise<PublishingCandidate> => {
    const leader = await candidate();
    leader.see(peers(count));
    leader.start();
    await eventually("it has written", patience, () => leader.count("written") > 0);
    return leader;
  };

  before(async () => {
    if (control.skip) return;
    scene = await AgentsOnServer.install(control);
    // A new policy takes a moment to take effect.
    const connection = control.connection((await scene.chart.agent("probe")).token);
    const api = new HttpKubeApi({ connection, clock: systemClock });
    const patch = { type: "merge", body: { data: { revision: "0.1" } } } as const;
    await eventuallySays(/held by nobody/, () =>
      outcome(api.patch(list(), patch, { ...call, dryRun: true })),
    );
    api.close();
  });
  afterEach(async () => {
    await Promise.all(candidates.splice(0).map((each) => each.stop()));
  });
  after(async () => {
    if (!control.skip) await scene.close();
  });

  it("each new leader writes, even if the server's copy of the Lease is outdated", async () => {
    for (let round = 1; round <= successions; round += 1) {
      const leader = await leading(round + 1);
      assert.equal((await stored()).data?.["peer_count"]?.trim(), String(round + 1));
      await leader.stop();
      candidates.splice(candidates.indexOf(leader), 1);
    }
  });

  it("a leader that the server does not know yet retries, and writes without a warning once it is known", async () => {
    const early = await candidate();
    early.peers = peers(30);
    const free = await scene.admin.get<Lease>(lease(), call);
    const leaseTransitions = (free.spec?.leaseTransitions ?? 0) + 1;
    const stop = new AbortController();
    const leading = early.publisher.lead({ epoch: leaseTransitions }, stop.signal);
    await eventually("it is refused", patience, () => early.count("refused") > 0);
    const spec = { holderIdentity: early.identity, leaseTransitions, leaseDurationSeconds: 15 };
    const held = await scene.admin.update<Lease>({ ...free, spec }, call);
    await eventually("it has written", patience, () => early.count("written") > 0);
    assert.deepEqual([early.events.length, early.log.about("peers.refused").length], [0, 0]);
    stop.abort();
    await leading.catch(() => undefined);
    await scene.admin.update<Lease>({ ...held, spec: { ...spec, holderIdentity: "" } }, call);
  });

  it("a leader with another epoch than the Lease reports the server's refusal, and steps down after a minute", async () => {
    const outdated = await candidate();
    outdated.peers = peers(25);
    const { spec } = await scene.admin.get<Lease>(lease(), call);
    const term = { epoch: (spec?.leaseTransitions ?? 0) + 5 };
    const before = await stored();
    const error = await outdated.publisher.lead(term, call.signal).then(
      () => assert.fail("it was not refused"),
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof PublicationRefusedError && error.cause instanceof ApiError);
    assert.match(error.cause.message, /the lease is held by nobody/);
    assert.match(outdated.log.about("peers.refused")[0]?.message ?? "", /the lease is held by nobody/);
    assert.deepEqual(
      outdated.events.map(({ reason }) => reason),
      ["PublicationRefused"],
    );
    assert.equal((await stored()).metadata.resourceVersion, before.metadata.resourceVersion);
  });

  it("another writer is named by its field manager, and its changes are reverted at once", async () => {
    const leader = await leading(26);
    const body = { data: { "peers.json": "[]", "operator.txt": "mine" } };
    await scene.admin.patch(list(), { type: "merge", body }, { ...call, fieldManager: "stellar-operator" });
    await eventually("it is restored", patience, async () => leader.count("restored") === 1);
    const { data } = await stored();
    const { revision, ...rest } = data ?? {};
    assert.deepEqual(rest, renderPeers(leader.peers));
    const warnings = leader.log.about("peers.conflict").filter(({ level }) => level === "warn");
    assert.deepEqual(
      warnings.map((line) => line["writer"]),
      ["stellar-operator"],
    );
    assert.match(revision ?? "", /^\d+\.\d+$/);
    await scene.admin.patch(list(), { type: "merge", body }, { ...call, fieldManager: "stellar-operator" });
    await eventually(
      "it waits",
      patience,
      () => leader.publisher.status().withheld?.reason === "other-writer",
    );
    assert.equal(leader.count("restored"), 1);
  });

  it("the server accepts the largest possible list, and refuses one that is not cut", async () => {
    // Nearly all entries have the same length.
    const most = fitList(peers(10_000), 1024 * 1024).peers.length - 20;
    await leading(most);
    assert.equal((await stored()).data?.["peer_count"]?.trim(), String(most));
    const data = renderPeers(peers(most + 100));
    const refused = await scene.admin
      .patch(list(), { type: "merge", body: { data } }, call)
      .catch((error: unknown) => error);
    assert.ok(refused instanceof ApiError && refused.status === 422, String(refused));
  });
});
