import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "node:test";
import { PeerSelection } from "../../../agent/apply/choose/PeerSelection.ts";
import { Discovery } from "../../../agent/discover/Discovery.ts";
import { fitList } from "../../../agent/discover/plan/fitList.ts";
import { countBy } from "../../../agent/discover/plan/omissions.ts";
import { MountedList } from "../../../agent/files/MountedList.ts";
import { Publisher } from "../../../agent/publish/Publisher.ts";
import { AgentMetrics } from "../../../agent/status/AgentMetrics.ts";
import { Supervisor } from "../../../agent/Supervisor.ts";
import { labels } from "../../../lib/contract/names.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { withholdReasons } from "../../../lib/contract/status/statusCodes.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { defaultElectionTiming } from "../../../lib/kube/election/electionTiming.ts";
import { LeaderElector } from "../../../lib/kube/election/LeaderElector.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import { ConfigurationError } from "../../../lib/runtime/ConfigurationError.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import { WebhookMetrics } from "../../../webhook/admission/WebhookMetrics.ts";
import { parseInjectionSettings } from "../../../lib/inject/injectionSettings.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { noLimits } from "../../../lib/inject/resources/findObstacles.ts";
import { AccountCheck } from "../../../webhook/provision/survey/AccountCheck.ts";
import { LinkedClusters } from "../../../webhook/provision/links/LinkedClusters.ts";
import { ProvisionPrometheus } from "../../../webhook/provision/ProvisionPrometheus.ts";
import { ProvisionReport } from "../../../webhook/provision/report/ProvisionReport.ts";
import { ListCheck } from "../../../webhook/provision/survey/ListCheck.ts";
import { Surveyor } from "../../../webhook/provision/survey/Surveyor.ts";
import { ApplierAmongCores } from "../../../testkit/programs/ApplierAmongCores.ts";
import { makeDocument } from "../../../testkit/fixtures/makeDocument.ts";
import { ScriptedPeerView } from "../../../testkit/programs/ScriptedPeerView.ts";
import { unasked } from "../../../testkit/fixtures/unasked.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { ModelCoreApi } from "../../../testkit/core/fake/ModelCoreApi.ts";
import { ModelCores } from "../../../testkit/core/fake/ModelCores.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { FollowingClusters } from "../../../testkit/programs/FollowingClusters.ts";
import { makePod } from "../../../testkit/fixtures/makePod.ts";
import { earlierAgent } from "../prometheus/earlierAgent.ts";
import { checkRules, promtool, testRules } from "../prometheus/promtool.ts";
import { readMonitoring } from "../prometheus/readMonitoring.ts";
import { Recording } from "../prometheus/Recording.ts";
import { ScrapedPrograms } from "./ScrapedPrograms.ts";

const control = await useControlPlane(import.meta.url);

const random = { next: (): number => 0.5 };

const events = { record: (): void => undefined };

const log = new RecordedLog();

const installation = "stellar-system";

/** An agent's measurements of a healthy Core. */
const healthy = {
  healthy: true,
  source: "picture",
  planned: 2,
  connected: 2,
  unread: 0,
  differs: 0,
} as const;

const observed = new Map([["a", { [labels.injection]: "enabled" }]]);

const skip = control.skip || promtool.skip;

const rules = skip ? [] : (await readMonitoring(control)).rules;

/**
 * Each test starts with a healthy webhook. To cover a new alert, add an `itFires` that causes its fault in `agent()`,
 * `webhook` or `provision`, and then calls `scene.after(minutes, alert)`.
 */
describe("each alert of the chart, by the fault that it is for", { skip }, () => {
  let scene: ScrapedPrograms;
  let webhook: WebhookMetrics;
  let provision: ProvisionPrometheus;
  let fired: Set<string>;
  /** The alerts that have a test. */
  const covered = new Set<string>();
  const endings: (() => Promise<unknown>)[] = [];

  /** Declares the test of an alert. It fails unless `test` sees that alert fire. */
  function itFires(alert: string, fault: string, test: () => Promise<void>): void {
    covered.add(alert);
    it(`${alert}: ${fault}`, async () => {
      await test();
      assert.ok(fired.has(alert), `${alert} has not fired`);
    });
  }

  /** Runs one of our loops until the test ends. */
  function run(loop: (signal: AbortSignal) => Promise<unknown>): void {
    const stop = new AbortController();
    const running = loop(stop.signal).catch((error: unknown) => error);
    endings.push(() => {
      stop.abort(new Error("the test is over"));
      return running;
    });
  }

  /** Adds an agent with a healthy Core. */
  function agent(leading = true): AgentMetrics {
    const metrics = new AgentMetrics({ version: "1", installation });
    metrics.leading(leading);
    metrics.apply.reconciled(healthy);
    scene.pods.set("v1-0", { labels: { namespace: "validators" }, registry: metrics.registry });
    return metrics;
  }

  beforeEach(() => {
    fired = new Set();
    scene = new ScrapedPrograms(rules, fired);
    webhook = new WebhookMetrics("1", installation);
    webhook.provisioning(true);
    provision = new ProvisionPrometheus(webhook.registry);
    scene.pods.set("webhook-0", { labels: { namespace: installation }, registry: webhook.registry });
  });

  afterEach(async () => {
    for (const end of endings.splice(0)) await end();
  });

  it("Prometheus accepts the rules", () => checkRules(rules));

  itFires("StellarPeerWebhookAbsent", "the webhook answers, then it does not", async () => {
    await scene.after(20);
    scene.pods.delete("webhook-0");
    await scene.after(11, "StellarPeerWebhookAbsent");
  });

  itFires("StellarPeerCertificateExpiring", "the certificate is not renewed", async () => {
    const { clock } = scene;
    const end = clock.now() + (14 * 24 + 2) * 3_600_000;
    webhook.certificateExpiry(() => (end - clock.now()) / 1_000);
    await scene.after(100);
    await scene.after(60, "StellarPeerCertificateExpiring");
  });

  itFires("StellarPeerParameterMissing", "the injection policy's ConfigMap is deleted", async () => {
    provision.parameter(true);
    await scene.after(5);
    provision.parameter(false);
    await scene.after(2, "StellarPeerParameterMissing");
  });

  itFires("StellarPeerNobodyProvisions", "the replicas can't take the Lease", async () => {
    webhook.provisioning(false);
    await scene.after(6, "StellarPeerNobodyProvisions");
  });

  it("no alert of one installation depends on another installation's metrics", async () => {
    const other = new AgentMetrics({ version: "1", installation: "elsewhere" });
    other.leading(true);
    scene.pods.set("other-0", { labels: { namespace: "others" }, registry: other.registry });
    await scene.after(10);
    agent(false);
    await scene.after(10, "StellarPeerNoLeader");
  });

  itFires("StellarPeerNoLeader", "the Lease is gone", async () => {
    const metrics = agent(false);
    const { clock } = scene;
    const elector = new LeaderElector({
      api: FaultyApi.inMemory(clock),
      clock,
      random,
      log,
      timing: defaultElectionTiming,
      lease: { namespace: "stellar-system", name: "stellar-peers" },
      identity: "validators/v1-0/uid",
      lead: () => Promise.resolve(),
      onChange: ({ role }) => metrics.leading(role === "leading"),
    });
    run((signal) => elector.run(signal));
    await scene.after(6, "StellarPeerNoLeader");
  });

  itFires("StellarPeerDiscoveryFailing", "the rights to StellarNodes are taken away", async () => {
    const { clock } = scene;
    const api = FaultyApi.inMemory(clock);
    const discovery = new Discovery({
      api,
      clock,
      random,
      log,
      settings: {
        pod: { namespace: "validators", name: "v1-0", uid: "", ip: "" },
        discoveryNamespaces: "all",
        discoverySource: "auto",
        discoverySelector: "stellar.org/node-type=Validator",
        pollInterval: 30_000,
        staticPeers: [],
        staticPeersFromChart: false,
        peersConfigMap: "stellar-peers",
        peersNamespace: "stellar-system",
        loopbackPeers: false,
      },
      onChange: () => undefined,
      metrics: agent().discovery,
    });
    run((signal) => discovery.run(signal));
    await scene.after(12);
    api.trouble("StellarNode", new ApiError({ status: 403, reason: "Forbidden", message: "no" }));
    await scene.after(50, "StellarPeerDiscoveryFailing");
  });

  itFires("StellarPeerPublishingWithheld", "the list is of a much later epoch than the Lease", async () => {
    const { clock } = scene;
    const api = FaultyApi.inMemory(clock);
    api.server.put(makeStored([makePeer(1)], "29.1"));
    const publisher = new Publisher({
      ...unasked,
      api,
      clock,
      random,
      log,
      configMap: { namespace: "stellar-system", name: "stellar-peers" },
      holder: "validators/v1-0/uid",
      view: {
        current: () => ({ peers: [makePeer(1), makePeer(2)], omissions: [] }),
        age: () => 0,
        unchangedFor: () => 0,
      },
      metrics: agent().publish,
    });
    run((signal) => publisher.lead({ epoch: 7 }, signal));
    await scene.after(16, "StellarPeerPublishingWithheld");
    await scene.after(60, "StellarPeerPublishingWithheld");
  });

  it("StellarPeerPublishingWithheld knows every reason that a leader can have", async () => {
    const { publish, registry } = new AgentMetrics({ version: "1", installation });
    const expression = rules.find(({ alert }) => alert === "StellarPeerPublishingWithheld")?.expr ?? "";
    for (const reason of Object.keys(withholdReasons) as (keyof typeof withholdReasons)[]) {
      publish.withholding(reason);
      const recording = new Recording();
      recording.add([{ labels: {}, text: await registry.metrics() }]);
      await testRules(recording, [], [{ query: expression, series: [{ reason }] }]);
    }
  });

  itFires("StellarPeerPublicationRefused", "the ConfigMap is immutable", async () => {
    const { clock } = scene;
    const api = FaultyApi.inMemory(clock);
    const configMap = { namespace: "stellar-system", name: "stellar-peers" };
    api.server.put(makeStored([makePeer(1)], "1.1"));
    const metrics = agent();
    const shared = { api, clock, random, log };
    const publisher = new Publisher({
      ...unasked,
      ...shared,
      configMap,
      holder: "validators/v1-0/uid",
      view: {
        current: () => ({ peers: [makePeer(1), makePeer(2)], omissions: [] }),
        age: () => 0,
        unchangedFor: () => 0,
      },
      metrics: metrics.publish,
    });
    const elector = new LeaderElector({
      ...shared,
      timing: defaultElectionTiming,
      lease: configMap,
      create: true,
      identity: "validators/v1-0/uid",
      lead: (term, signal) => publisher.lead(term, signal),
      onChange: () => undefined,
    });
    const immutable = new ApiError({ status: 422, reason: "Invalid", message: "field is immutable" });
    api.before = ({ verb, kind }) => {
      if (verb === "patch" && kind === "ConfigMap") throw immutable;
    };
    run((signal) => elector.run(signal));
    await scene.after(10);
    await scene.after(10, "StellarPeerPublicationRefused");
    await scene.after(60, "StellarPeerPublicationRefused");
    api.before = () => undefined;
    await scene.after(20);
  });

  itFires("StellarPeerListFull", "more validators than a ConfigMap holds", async () => {
    const { omissions } = fitList(
      Array.from({ length: 9 }, (_, index) => makePeer(index)),
      1_000,
    );
    agent().discovery.viewUpdated(
      new Map(),
      countBy(omissions, ({ reason }) => reason),
    );
    await scene.after(6, "StellarPeerListFull");
  });

  itFires("StellarPeerQuorumAtRisk", "one of three validators stops", async () => {
    const { apply } = agent();
    const network = new ModelCores({ quorum: 2 });
    const cores = network.startMany(3);
    for (const core of cores) for (const other of cores) network.network.connect(core, other.address);
    const [core, last] = cores as [CoreModel, CoreModel];
    const reconcile = async (seconds: number): Promise<void> => {
      await network.clock.advance(seconds * 1_000);
      const info = await new ModelCoreApi(core).info(new AbortController().signal);
      apply.reconciled({ ...healthy, quorum: info.ok ? info.value.quorum : undefined });
    };
    await reconcile(60);
    await scene.after(15);
    last.stop();
    await reconcile(10);
    await scene.after(11, "StellarPeerQuorumAtRisk");
  });

  itFires("StellarPeerNetworkStopped", "the last Core of a network stops closing ledgers", async () => {
    const metrics = agent();
    const other = new AgentMetrics({ version: "1", installation });
    scene.pods.set("v2-0", { labels: { namespace: "validators" }, registry: other.registry });
    for (const one of [metrics, other]) one.network("trial");
    metrics.apply.reconciled({ ...healthy, healthy: false, stalled: true });
    // As an agent of an earlier release, it does not show whether its Core has stalled.
    other.apply.reconciled(healthy);
    await scene.after(4);
    // Its Core catches up, so the network is ahead of it.
    other.apply.reconciled({ ...healthy, healthy: false, stalled: false });
    await scene.after(4);
    // Its Core crashes.
    other.apply.reconciled({ ...healthy, healthy: false });
    await scene.after(3, "StellarPeerNetworkStopped");
  });

  itFires("StellarPeerAgentDown", "a setting of the agent is wrong", async () => {
    const create = (): never => {
      throw new ConfigurationError(["RELOAD is invalid"]);
    };
    const { clock } = scene;
    const supervisor = new Supervisor({
      create,
      keepsRunning: true,
      onFailed: agent().failed,
      clock,
      random,
      log,
    });
    run((signal) => supervisor.run(signal));
    await scene.after(4, "StellarPeerAgentDown");
  });

  itFires("StellarPeerCoreUnhealthy", "a Core catches up for long", async () => {
    agent().apply.reconciled({ ...healthy, healthy: false, stalled: false });
    await scene.after(16, "StellarPeerCoreUnhealthy");
  });

  itFires("StellarPeerPodsWithoutAgent", "a validator slipped through", async () => {
    const surveyor = new Surveyor({
      api: FaultyApi.inMemory(scene.clock),
      clock: scene.clock,
      log,
      metrics: provision,
      events,
      settings: parseInjectionSettings({ AGENT_IMAGE: "agent:2" }, "2.0.0").settings,
      serverMinor: () => 37,
      limits: () => noLimits,
      plan: planInjection,
      remediation: "off",
      lease: { namespace: installation, name: "provisioner" },
      observe: () => ({ namespaces: observed, injected: [], bare: [makePod("v0")] }),
      controllers: () => [],
      changed: new Notifier(),
    });
    run((signal) => surveyor.run(signal));
    await scene.after(17, "StellarPeerPodsWithoutAgent");
  });

  itFires("StellarPeerValidatorNotListed", "the list lacks a running validator", async () => {
    const observe = () => ({ namespaces: observed, injected: [makePod("v0", { agent: "1" })], bare: [] });
    const check = new ListCheck({
      clock: scene.clock,
      log,
      metrics: provision,
      events,
      observe,
      list: () => undefined,
    });
    run((signal) => check.run(signal));
    await scene.after(19, "StellarPeerValidatorNotListed");
  });

  it("none for a validator that is not listed because it has only a hostname", async () => {
    provision.unlisted(new Map([["a", 1]]));
    agent().discovery.viewUpdated(new Map(), new Map([["hostname-only", 1]]));
    await scene.after(19);
  });

  for (const [alert, problems] of [
    ["StellarPeerNoPeers", { noPeers: { reason: "none-listed", detail: "" } }],
    ["StellarPeerNodeIdShared", { sharedNodeIds: [{ nodeId: "G", pods: ["live/v-0", "drill/v-0"] }] }],
    ["StellarPeerAddressShared", { sharedAddresses: [{ address: "127.0.0.6:11625", peers: 2 }] }],
  ] as const)
    itFires(alert, "the agent of a healthy Core measures it", async () => {
      agent().apply.reconciled({ ...healthy, problems });
      await scene.after(16, alert);
    });

  itFires("StellarPeerLinkStale", "the API server of a linked cluster is away", async () => {
    const { clock } = scene;
    const clusters = new FollowingClusters(clock);
    const [east, west] = [clusters.cluster("east"), clusters.cluster("west")];
    await east.publish([makePeer(1)]);
    await west.link("east");
    const links = new LinkedClusters({
      api: west.api,
      clusters: ["east"],
      peersNamespace: installation,
      connect: () => east.line,
      clock,
      random,
      log,
      events,
      onChange: () => undefined,
      onStatus: (status) => provision.links(status),
    });
    run((signal) => links.run(signal));
    await scene.after(20);
    east.line.fail(new ApiError({ status: 0, reason: "ConnectionFailed", message: "connect ECONNREFUSED" }));
    await scene.after(8);
    await scene.after(4, "StellarPeerLinkStale");
  });

  itFires("StellarPeerUnprovisioned", "the API server refuses a copy of the list", async () => {
    const report = new ProvisionReport(log, events);
    const object = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace: "a", name: "stellar-peers" },
    };
    const error = new ApiError({ status: 403, reason: "Forbidden", message: "exceeded quota" });
    const outcome = { action: { verb: "create", object }, outcome: { result: "failed", error } } as const;
    scene.beforeScrape = () => {
      report.add([outcome], [outcome.action]);
      provision.problems(report.problems());
    };
    await scene.after(17, "StellarPeerUnprovisioned");
  });

  itFires("StellarPeerServiceAccountMissing", "the service account of a pod is deleted", async () => {
    const gone = new ApiError({ status: 404, reason: "NotFound", message: "gone" });
    const check = new AccountCheck({
      api: { get: () => Promise.reject(gone) } as unknown as KubeApi,
      clock: scene.clock,
      log,
      metrics: provision,
      events,
      observe: () => ({
        namespaces: observed,
        injected: [makePod("v0", { agent: "2", account: "v" })],
        bare: [],
      }),
    });
    run((signal) => check.run(signal));
    await scene.after(17, "StellarPeerServiceAccountMissing");
  });

  itFires("StellarPeerCoreNotConnected", "one of the peers is down", async () => {
    const metrics = agent();
    const applier = new ApplierAmongCores();
    await applier.startHealthy();
    applier.other(4).stop();
    applier.publish().run();
    endings.push(() => applier.end());
    for (let minute = 0; minute < 2; minute += 1) await applier.clock.advance(60_000);
    const { gauges } = applier.metrics;
    assert.ok(gauges);
    metrics.apply.reconciled(gauges);
    await scene.after(32, "StellarPeerCoreNotConnected");
  });

  itFires("StellarPeerListDiffers", "a validator came, and nobody publishes", async () => {
    const { clock } = scene;
    const metrics = agent().apply;
    const view = new ScriptedPeerView(clock);
    let mounted = { document: makeDocument([makePeer(1)]), receivedAt: 0 };
    const selection = new PeerSelection({
      view,
      mounted: { current: () => mounted },
      staticPeers: [],
      clock,
      log,
    });
    scene.beforeScrape = () => {
      const source = selection.choose()?.source;
      const differs = selection.differsFor();
      metrics.reconciled({ healthy: true, source, planned: 1, connected: 1, unread: 0, differs });
    };
    view.see([makePeer(1)]);
    await scene.after(20);
    view.see([makePeer(1), makePeer(2)]);
    await scene.after(9);
    await scene.after(3, "StellarPeerListDiffers");
    mounted = { document: makeDocument([makePeer(1), makePeer(2)]), receivedAt: clock.monotonic() };
    await scene.after(1);
  });

  itFires("StellarPeerListRejected", "something else stands where the copy of the list should", async () => {
    const { clock } = scene;
    const metrics = agent().apply;
    const good: Readonly<Record<string, string>> = { ...renderPeers([makePeer(1)]), revision: "1.1" };
    let files = good;
    const list = new MountedList({
      directory: "/etc/stellar-peers",
      directoryAccess: {
        read: () => Promise.resolve(files),
        watch: () => ({ close: () => Promise.resolve() }),
      },
      clock,
      log,
      metrics,
      onChange: () => undefined,
    });
    run((signal) => list.run(signal));
    await scene.after(20);
    files = { "peers.json": "not JSON", revision: "1.2" };
    // The agent also shows the deprecated metric of StellarPeerDocumentRejected, which must not page a second time.
    await scene.after(17, "StellarPeerListRejected");
    files = { ...good, revision: "1.3" };
    await scene.after(6);
  });

  itFires(
    "StellarPeerDocumentRejected",
    "an agent of 0eaf7cd refuses the list, and its other faults alert too",
    async () => {
      let text = earlierAgent.healthy;
      // The PodMonitor adds the label `installation`.
      const labels = { namespace: "validators", installation };
      scene.pods.set("v1-0", { labels, registry: { metrics: async () => text } });
      await scene.after(40);
      text = earlierAgent.troubled;
      await scene.after(
        32,
        "StellarPeerDocumentRejected",
        "StellarPeerDiscoveryFailing",
        "StellarPeerPublishingWithheld",
        "StellarPeerNetworkStopped",
        "StellarPeerCoreUnhealthy",
        "StellarPeerCoreNotConnected",
      );
    },
  );

  it("every alert has a test in which it fires", () => {
    assert.deepEqual([...covered].toSorted(), rules.map(({ alert }) => alert).toSorted());
  });
});
