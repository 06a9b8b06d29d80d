import assert from "node:assert/strict";
import { after, afterEach, describe, it } from "node:test";
import { PeerSelection } from "../../../agent/apply/PeerSelection.ts";
import { Discovery } from "../../../agent/discover/Discovery.ts";
import { fitList } from "../../../agent/discover/plan/fitList.ts";
import { countBy } from "../../../agent/discover/plan/omissions.ts";
import { MountedList } from "../../../agent/files/MountedList.ts";
import { Publisher } from "../../../agent/publish/Publisher.ts";
import { AgentMetrics } from "../../../agent/status/AgentMetrics.ts";
import { labels } from "../../../lib/contract/names.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { omissionReasons, withholdReasons } from "../../../lib/contract/status/statusCodes.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { LeaderElector } from "../../../lib/kube/election/LeaderElector.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import { WebhookMetrics } from "../../../webhook/admission/WebhookMetrics.ts";
import { parseInjectionSettings } from "../../../webhook/inject/injectionSettings.ts";
import { AccountCheck } from "../../../webhook/provision/AccountCheck.ts";
import { LinkedClusters } from "../../../webhook/provision/links/LinkedClusters.ts";
import { ProvisionPrometheus } from "../../../webhook/provision/ProvisionPrometheus.ts";
import { ProvisionReport } from "../../../webhook/provision/ProvisionReport.ts";
import { Surveyor } from "../../../webhook/survey/Surveyor.ts";
import { ApplierScene } from "../../agent/apply/ApplierScene.ts";
import { makeDocument } from "../../agent/apply/makeDocument.ts";
import { ScriptedPicture } from "../../agent/apply/ScriptedPicture.ts";
import { makePeer } from "../../agent/publish/makePeer.ts";
import { makeStored } from "../../agent/publish/makeStored.ts";
import { useControlPlane } from "../../control-plane/useControlPlane.ts";
import type { CoreModel } from "../../lab/fake-core/CoreModel.ts";
import { ModelCoreApi } from "../../lab/fake-core/ModelCoreApi.ts";
import { NetworkScene } from "../../lab/fake-core/NetworkScene.ts";
import { TroubledApi } from "../../lab/TroubledApi.ts";
import { RecordedLog } from "../../lab/RecordedLog.ts";
import { LinkedScene } from "../../webhook/provision/links/LinkedScene.ts";
import { makePod } from "../../webhook/provision/makePod.ts";
import { evaluate } from "../promql/evaluate.ts";
import { type Labels, Scrapes } from "../promql/Scrapes.ts";
import { relabel, type Relabeling } from "../relabel.ts";
import { renderChart } from "../renderChart.ts";
import { type AlertRule, AlertScene } from "./AlertScene.ts";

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

/** The spec of the chart's PodMonitor for agents. */
interface AgentScraping {
  readonly sampleLimit: number;
  readonly labelLimit: number;
  readonly labelNameLengthLimit: number;
  readonly labelValueLengthLimit: number;
  readonly podMetricsEndpoints: readonly {
    readonly relabelings: readonly Relabeling[];
    readonly metricRelabelings?: readonly Relabeling[];
  }[];
}

async function readMonitoring(): Promise<{
  readonly rules: readonly AlertRule[];
  readonly scraping: AgentScraping;
}> {
  const { objects } = await renderChart(control, {
    values: [
      "monitoring.podMonitor.enabled=true",
      "monitoring.prometheusRule.enabled=true",
      "injection=both",
      "provisioner.linkedClusters={east}",
    ],
  });
  const specOf = (wanted: string): unknown =>
    (objects.find(({ kind }) => kind === wanted) as unknown as { readonly spec: unknown }).spec;
  const { groups } = specOf("PrometheusRule") as {
    readonly groups: readonly { readonly rules: readonly AlertRule[] }[];
  };
  return { rules: groups.flatMap(({ rules }) => rules), scraping: specOf("PodMonitor") as AgentScraping };
}

const monitoring = control.skip ? undefined : await readMonitoring();

describe("each alert of the chart, by the fault that it is for", { skip: control.skip }, () => {
  const rules = monitoring?.rules ?? [];
  const fired = new Set<string>();
  const endings: (() => Promise<unknown>)[] = [];

  /** Runs one of our loops until the test ends. */
  function run(loop: (signal: AbortSignal) => Promise<unknown>): void {
    const stop = new AbortController();
    const running = loop(stop.signal).catch((error: unknown) => error);
    endings.push(() => {
      stop.abort(new Error("the test is over"));
      return running;
    });
  }

  function webhook(scene: AlertScene): ProvisionPrometheus {
    const metrics = new WebhookMetrics("1", installation);
    metrics.provisioning(true);
    scene.registry = metrics.registry;
    return new ProvisionPrometheus(metrics.registry);
  }

  function agent(scene: AlertScene, leading = true): AgentMetrics {
    const metrics = new AgentMetrics({ version: "1", installation });
    metrics.leading(leading);
    metrics.apply.looked(healthy);
    scene.registry = metrics.registry;
    return metrics;
  }

  /** Asserts that only this alert fires after `minutes`. Ignores alerts about the program that is not scraped. */
  async function fires(scene: AlertScene, minutes: number, alert: string): Promise<void> {
    const firing = (await scene.pass(minutes)).filter(
      (name) => name === alert || name !== "StellarPeerWebhookAbsent",
    );
    const inAgent = scene.registry?.getSingleMetric("stellar_peer_agent_leader") !== undefined;
    assert.deepEqual(
      firing.filter((name) => inAgent || name !== "StellarPeerNoLeader"),
      [alert],
    );
    fired.add(alert);
  }

  afterEach(async () => {
    for (const end of endings.splice(0)) await end();
  });

  after(() =>
    assert.deepEqual(
      [...fired].toSorted(),
      rules.map(({ alert }) => alert).toSorted(),
      "an alert has no test of its fault",
    ),
  );

  it("StellarPeerWebhookAbsent: the webhook answers, then it does not", async () => {
    const scene = new AlertScene(rules);
    webhook(scene);
    assert.deepEqual(await scene.pass(20), []);
    scene.registry = undefined;
    await fires(scene, 11, "StellarPeerWebhookAbsent");
  });

  it("StellarPeerCertificateExpiring: the certificate is not renewed", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const metrics = new WebhookMetrics("1", installation);
    metrics.provisioning(true);
    scene.registry = metrics.registry;
    const end = clock.now() + (14 * 24 + 2) * 3_600_000;
    metrics.certificateExpiry(() => (end - clock.now()) / 1_000);
    assert.deepEqual(await scene.pass(100), []);
    await fires(scene, 60, "StellarPeerCertificateExpiring");
  });

  it("StellarPeerParameterMissing: the injection policy's ConfigMap is deleted", async () => {
    const scene = new AlertScene(rules);
    const metrics = webhook(scene);
    metrics.parameter(true);
    assert.deepEqual(await scene.pass(5), []);
    metrics.parameter(false);
    await fires(scene, 2, "StellarPeerParameterMissing");
  });

  it("StellarPeerNobodyProvisions: the replicas can't take the Lease", async () => {
    const scene = new AlertScene(rules);
    const metrics = new WebhookMetrics("1", installation);
    metrics.provisioning(false);
    scene.registry = metrics.registry;
    await fires(scene, 6, "StellarPeerNobodyProvisions");
  });

  it("no alert of one installation depends on another installation's metrics", async () => {
    const scene = new AlertScene(rules);
    const other = new AgentMetrics({ version: "1", installation: "elsewhere" });
    other.leading(true);
    const own = new AgentMetrics({ version: "1", installation });
    own.leading(false);
    scene.registry = other.registry;
    assert.ok(!(await scene.pass(10)).includes("StellarPeerNoLeader"));
    scene.others = [own.registry];
    assert.ok((await scene.pass(10)).includes("StellarPeerNoLeader"));
  });

  it("StellarPeerNoLeader: the Lease is gone", async () => {
    const scene = new AlertScene(rules);
    const metrics = agent(scene, false);
    const { clock } = scene;
    const elector = new LeaderElector({
      api: new TroubledApi(clock),
      clock,
      random,
      log,
      lease: { namespace: "stellar-system", name: "stellar-peers" },
      identity: "validators/v1-0/uid",
      lead: () => Promise.resolve(),
      onChange: ({ role }) => metrics.leading(role === "leading"),
    });
    run((signal) => elector.run(signal));
    await fires(scene, 6, "StellarPeerNoLeader");
  });

  it("StellarPeerDiscoveryFailing: the rights to StellarNodes are taken away", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const api = new TroubledApi(clock);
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
        peersNamespace: "stellar-system",
        loopbackPeers: false,
      },
      onChange: () => undefined,
      metrics: agent(scene).discovery,
    });
    run((signal) => discovery.run(signal));
    assert.ok(!(await scene.pass(12)).includes("StellarPeerDiscoveryFailing"));
    api.trouble("StellarNode", new ApiError({ status: 403, reason: "Forbidden", message: "no" }));
    await fires(scene, 50, "StellarPeerDiscoveryFailing");
  });

  it("StellarPeerPublishingWithheld: the list is of a much later epoch than the Lease", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const api = new TroubledApi(clock);
    api.put(makeStored([makePeer(1)], "29.1"));
    const publisher = new Publisher({
      api,
      clock,
      random,
      log,
      configMap: { namespace: "stellar-system", name: "stellar-peers" },
      holder: "validators/v1-0/uid",
      picture: {
        current: () => ({ peers: [makePeer(1), makePeer(2)], omissions: [] }),
        age: () => 0,
        unchangedFor: () => 0,
      },
      metrics: agent(scene).publish,
    });
    run((signal) => publisher.lead({ epoch: 7 }, signal));
    await fires(scene, 16, "StellarPeerPublishingWithheld");
    await fires(scene, 60, "StellarPeerPublishingWithheld");
  });

  it("StellarPeerPublishingWithheld knows every reason that a leader can have", async () => {
    const { publish, registry } = new AgentMetrics({ version: "1", installation });
    const expression = rules.find(({ alert }) => alert === "StellarPeerPublishingWithheld")?.expr ?? "";
    for (const reason of Object.keys(withholdReasons) as (keyof typeof withholdReasons)[]) {
      publish.withholding(reason);
      const scrapes = new Scrapes();
      scrapes.take(60, await registry.metrics(), {});
      assert.deepEqual(
        evaluate(expression, scrapes, 60).map(({ labels: kept }) => kept),
        [{ reason }],
      );
    }
  });

  it("StellarPeerPublicationRefused: the ConfigMap is immutable", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const api = new TroubledApi(clock);
    const configMap = { namespace: "stellar-system", name: "stellar-peers" };
    api.put(makeStored([makePeer(1)], "1.1"));
    const metrics = agent(scene);
    const shared = { api, clock, random, log };
    const publisher = new Publisher({
      ...shared,
      configMap,
      holder: "validators/v1-0/uid",
      picture: {
        current: () => ({ peers: [makePeer(1), makePeer(2)], omissions: [] }),
        age: () => 0,
        unchangedFor: () => 0,
      },
      metrics: metrics.publish,
    });
    const elector = new LeaderElector({
      ...shared,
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
    assert.deepEqual(await scene.pass(10), ["StellarPeerWebhookAbsent"]);
    await fires(scene, 10, "StellarPeerPublicationRefused");
    await fires(scene, 60, "StellarPeerPublicationRefused");
    api.before = () => undefined;
    assert.ok(!(await scene.pass(20)).includes("StellarPeerPublicationRefused"));
  });

  it("StellarPeerListFull: more validators than a ConfigMap holds", async () => {
    const scene = new AlertScene(rules);
    const { omissions } = fitList(
      Array.from({ length: 9 }, (_, index) => makePeer(index)),
      1_000,
    );
    agent(scene).discovery.pictured(
      new Map(),
      countBy(omissions, ({ reason }) => reason),
    );
    await fires(scene, 6, "StellarPeerListFull");
  });

  it("StellarPeerQuorumAtRisk: one of three validators stops", async () => {
    const scene = new AlertScene(rules);
    const { apply } = agent(scene);
    const network = new NetworkScene({ quorum: 2 });
    const cores = network.startMany(3);
    for (const core of cores) for (const other of cores) network.network.connect(core, other.address);
    const [core, last] = cores as [CoreModel, CoreModel];
    const look = async (seconds: number): Promise<void> => {
      await network.clock.advance(seconds * 1_000);
      const info = await new ModelCoreApi(core).info(new AbortController().signal);
      apply.looked({ ...healthy, quorum: info.ok ? info.value.quorum : undefined });
    };
    await look(60);
    assert.deepEqual(await scene.pass(15), ["StellarPeerWebhookAbsent"]);
    last.stop();
    await look(10);
    await fires(scene, 11, "StellarPeerQuorumAtRisk");
  });

  it("StellarPeerCoreUnhealthy: the network has halted", async () => {
    const scene = new AlertScene(rules);
    agent(scene).apply.looked({ ...healthy, healthy: false });
    await fires(scene, 16, "StellarPeerCoreUnhealthy");
  });

  it("StellarPeerPodsWithoutAgent: a validator slipped through", async () => {
    const scene = new AlertScene(rules);
    const surveyor = new Surveyor({
      api: new TroubledApi(scene.clock),
      clock: scene.clock,
      log,
      metrics: webhook(scene),
      events,
      settings: parseInjectionSettings({ AGENT_IMAGE: "agent:2" }, "2.0.0").settings,
      serverMinor: () => 37,
      remediation: "off",
      lease: { namespace: installation, name: "provisioner" },
      observe: () => ({ namespaces: observed, injected: [], bare: [makePod("v0")] }),
      changed: new Notifier(),
    });
    run((signal) => surveyor.run(signal));
    await fires(scene, 17, "StellarPeerPodsWithoutAgent");
  });

  it("StellarPeerLinkStale: the API server of a linked cluster is away", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const metrics = webhook(scene);
    const clusters = new LinkedScene(clock);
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
      onStatus: (status) => metrics.links(status),
    });
    run((signal) => links.run(signal));
    assert.deepEqual(await scene.pass(20), []);
    east.line.fail(new ApiError({ status: 0, reason: "ConnectionFailed", message: "connect ECONNREFUSED" }));
    assert.deepEqual(await scene.pass(8), []);
    await fires(scene, 4, "StellarPeerLinkStale");
  });

  it("StellarPeerUnprovisioned: the API server refuses a copy of the list", async () => {
    const scene = new AlertScene(rules);
    const metrics = webhook(scene);
    const report = new ProvisionReport(log, events);
    const object = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace: "a", name: "stellar-peers" },
    };
    const error = new ApiError({ status: 403, reason: "Forbidden", message: "exceeded quota" });
    const outcome = { action: { verb: "create", object }, outcome: { result: "failed", error } } as const;
    scene.beforeScrape = () => {
      report.add([outcome], new Set(["ConfigMap a/stellar-peers"]));
      metrics.problems(report.problems());
    };
    await fires(scene, 17, "StellarPeerUnprovisioned");
  });

  it("StellarPeerServiceAccountMissing: the service account of a pod is deleted", async () => {
    const scene = new AlertScene(rules);
    const gone = new ApiError({ status: 404, reason: "NotFound", message: "gone" });
    const check = new AccountCheck({
      api: { get: () => Promise.reject(gone) } as unknown as KubeApi,
      clock: scene.clock,
      log,
      metrics: webhook(scene),
      events,
      observe: () => ({
        namespaces: observed,
        injected: [makePod("v0", { agent: "2", account: "v" })],
        bare: [],
      }),
    });
    run((signal) => check.run(signal));
    await fires(scene, 17, "StellarPeerServiceAccountMissing");
  });

  it("StellarPeerCoreNotConnected: one of the peers is down", async () => {
    const scene = new AlertScene(rules);
    const metrics = agent(scene);
    const applier = new ApplierScene();
    await applier.startHealthy();
    applier.other(4).stop();
    applier.publish().run();
    endings.push(() => applier.end());
    for (let minute = 0; minute < 2; minute += 1) await applier.clock.advance(60_000);
    const { gauges } = applier.metrics;
    assert.ok(gauges);
    metrics.apply.looked(gauges);
    await fires(scene, 32, "StellarPeerCoreNotConnected");
  });

  it("StellarPeerListDiffers: a validator came, and nobody publishes", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const metrics = agent(scene).apply;
    const picture = new ScriptedPicture(clock);
    let mounted = { document: makeDocument([makePeer(1)]), receivedAt: 0 };
    const selection = new PeerSelection({
      picture,
      mounted: { current: () => mounted },
      staticPeers: [],
      clock,
      log,
    });
    scene.beforeScrape = () => {
      const source = selection.choose()?.source;
      const differs = selection.differsFor();
      metrics.looked({ healthy: true, source, planned: 1, connected: 1, unread: 0, differs });
    };
    picture.see([makePeer(1)]);
    assert.ok(!(await scene.pass(20)).includes("StellarPeerListDiffers"));
    picture.see([makePeer(1), makePeer(2)]);
    assert.ok(!(await scene.pass(9)).includes("StellarPeerListDiffers"));
    await fires(scene, 3, "StellarPeerListDiffers");
    mounted = { document: makeDocument([makePeer(1), makePeer(2)]), receivedAt: clock.monotonic() };
    assert.ok(!(await scene.pass(1)).includes("StellarPeerListDiffers"));
  });

  it("StellarPeerListRejected: something else stands where the copy of the list should", async () => {
    const scene = new AlertScene(rules);
    const { clock } = scene;
    const metrics = agent(scene).apply;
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
    assert.ok(!(await scene.pass(20)).includes("StellarPeerListRejected"));
    files = { "peers.json": "not JSON", revision: "1.2" };
    await fires(scene, 17, "StellarPeerListRejected");
    files = { ...good, revision: "1.3" };
    assert.ok(!(await scene.pass(6)).includes("StellarPeerListRejected"));
  });
});

describe("a pod that only claims to be an agent", { skip: control.skip }, () => {
  const { rules = [], scraping } = monitoring ?? {};
  const endpoints = scraping?.podMetricsEndpoints ?? [];
  const validator = { namespace: "validators", pod: "v1-0" };
  const tenant = { namespace: "tenant", pod: "t-0" };

  /** The target's labels after the monitor's last relabeling. */
  const relabeled = (target: Labels, relabelings: readonly Relabeling[] = []): Labels =>
    relabel(target, relabelings.slice(-1)) ?? target;

  /** How many alerts each rule raises. */
  const raised = (scrapes: Scrapes): Readonly<Record<string, number>> =>
    Object.fromEntries(
      rules.flatMap(({ alert, expr }) => {
        const { length } = evaluate(expr, scrapes, 60);
        return length > 0 ? [[alert, length]] : [];
      }),
    );

  it("neither hides nor raises an alert about the webhook, even where a monitor of its own scrapes it", async () => {
    const agent = new AgentMetrics({ version: "1", installation });
    agent.leading(true);
    agent.apply.looked(healthy);
    const forged = new WebhookMetrics("1", installation);
    forged.certificateExpiry(() => 0);
    new ProvisionPrometheus(forged.registry).parameter(false);
    for (const { relabelings = [], metricRelabelings = [] } of [...endpoints, {}]) {
      const scrapes = new Scrapes();
      scrapes.take(60, await agent.registry.metrics(), validator);
      const target = relabeled(tenant, relabelings);
      scrapes.take(60, await forged.registry.metrics(), target, metricRelabelings);
      assert.deepEqual(raised(scrapes), { StellarPeerWebhookAbsent: 1 });
    }
  });

  it("raises each alert about agents once, whatever labels it invents", async () => {
    const { discovery, publish, apply, leading, registry } = new AgentMetrics({ version: "1", installation });
    leading(false);
    discovery.failing("StellarNode", true);
    discovery.pictured(new Map(), new Map([["list-full", 1]]));
    publish.withholding("shrinking");
    apply.listRefused("schema");
    apply.looked({ ...healthy, healthy: false, connected: 1, differs: 700_000, quorum: { failAt: 1 } });
    const webhook = new WebhookMetrics("1", installation);
    webhook.provisioning(true);
    const invent = (text: string): string =>
      text.replaceAll(/^(\w+)\{(.*)$/gm, (line, name: string, rest: string) => {
        const invented = (x: string): string =>
          `${name}{cluster="${x}",network="${x}",x="${x}",${rest.replace(/reason="(?!list-full)/, `$&${x}`)}`;
        return [line, invented("a"), invented("b")].join("\n");
      });
    for (const { metricRelabelings, relabelings } of endpoints) {
      const scrapes = new Scrapes();
      const target = relabeled(tenant, relabelings);
      for (const at of [0, 30, 60]) {
        publish.refused();
        scrapes.take(at, invent(await registry.metrics()), target, metricRelabelings);
        scrapes.take(at, await webhook.registry.metrics(), { namespace: installation, pod: "webhook-0" });
      }
      const aboutAgents = rules.filter(
        ({ alert, expr }) => expr.includes("stellar_peer_agent_") && alert !== "StellarPeerWebhookAbsent",
      );
      assert.deepEqual(raised(scrapes), Object.fromEntries(aboutAgents.map(({ alert }) => [alert, 1])));
    }
  });

  it("has the cluster that Prometheus gives its target, and no other", () => {
    for (const { metricRelabelings = [], relabelings } of endpoints)
      for (const given of [{ cluster: "east" }, {}]) {
        const target = relabeled({ ...tenant, ...given }, relabelings);
        const shown = { __name__: "stellar_peer_agent_leader", installation };
        const scraped = relabel({ cluster: "invented", ...shown, ...target }, metricRelabelings);
        assert.deepEqual(scraped, { ...shown, ...tenant, ...given });
      }
  });

  it("is not scraped for another installation, which has a PodMonitor of its own", () => {
    const shown = { __name__: "stellar_peer_agent_leader", installation: "another-system" };
    for (const { metricRelabelings = [] } of endpoints)
      assert.equal(relabel(shown, metricRelabelings), undefined);
  });

  it("is limited to a few times what an agent shows, of which nothing is lost", async () => {
    assert.ok(scraping);
    const metrics = new AgentMetrics({ version: "1", installation });
    const { discovery, publish, apply } = metrics;
    metrics.network("n".repeat(63));
    const networks = Array.from({ length: 200 }, (_, index) => [`network-${index}`, 1] as const);
    const omissions = Object.keys(omissionReasons).map((reason) => [reason, 1] as const);
    discovery.pictured(new Map(networks), new Map(omissions));
    for (const reason of Object.keys(withholdReasons) as (keyof typeof withholdReasons)[])
      publish.withheld(reason);
    for (const verb of ["get", "list", "watch", "create", "update", "patch"])
      for (let code = 400; code < 412; code += 1) metrics.requested(verb, String(code));
    apply.looked({ ...healthy, quorum: { agree: 2, missing: 1, delayed: 1, disagree: 1, failAt: 1 } });
    const text = await metrics.registry.metrics();
    const samples = text.split("\n").filter((line) => /^\w/.test(line));
    assert.ok(samples.length > 150 && samples.length * 3 < scraping.sampleLimit, `${samples.length} samples`);
    for (const sample of samples) {
      const labelled = [...sample.matchAll(/(\w+)="([^"]*)"/g)];
      // Prometheus adds the metric's name and six labels of the target, and a pod's name may have 253 characters.
      assert.ok((labelled.length + 7) * 3 < scraping.labelLimit, sample);
      for (const [, name = "", value = ""] of labelled) {
        assert.ok(name.length * 3 < scraping.labelNameLengthLimit, name);
        assert.ok(value.length * 3 < scraping.labelValueLengthLimit, value);
      }
      const shown = {
        __name__: /^\w+/.exec(sample)?.[0] ?? "",
        ...Object.fromEntries(labelled.map(([, name = "", value]) => [name, value])),
      };
      for (const { metricRelabelings = [] } of endpoints)
        assert.deepEqual(relabel(shown, metricRelabelings), shown);
    }
    assert.ok(253 * 3 < scraping.labelValueLengthLimit);
  });
});
