import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { AgentMetrics } from "../../agent/status/AgentMetrics.ts";
import { omissionReasons, withholdReasons } from "../../lib/contract/status/statusCodes.ts";
import { WebhookMetrics } from "../../webhook/admission/WebhookMetrics.ts";
import { ProvisionPrometheus } from "../../webhook/provision/ProvisionPrometheus.ts";
import { useControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";
import { earlierAgent } from "./prometheus/earlierAgent.ts";
import { promtool, relabelTargets } from "./prometheus/promtool.ts";
import { type Labels, type Monitoring, readMonitoring } from "./prometheus/readMonitoring.ts";
import { type Pod, prometheus, type Query, startPrometheus } from "./prometheus/startPrometheus.ts";

const control = await useControlPlane(import.meta.url);

const skip = control.skip || prometheus.skip || promtool.skip;

const installation = "stellar-system";

const healthy = {
  healthy: true,
  source: "picture",
  planned: 2,
  connected: 2,
  unread: 0,
  differs: 0,
} as const;

function agent(leading: boolean, of = installation): AgentMetrics {
  const metrics = new AgentMetrics({ version: "1", installation: of });
  metrics.leading(leading);
  metrics.apply.reconciled(healthy);
  return metrics;
}

function webhook(): Pod {
  const metrics = new WebhookMetrics("1", installation);
  metrics.provisioning(true);
  return { labels: { namespace: installation, pod: "webhook-0" }, metrics: () => metrics.registry.metrics() };
}

const samplesOf = (text: string): readonly string[] => text.match(/^\w.*/gm) ?? [];

const suite = "the agents' PodMonitor, in a real Prometheus";

if (skip) it(suite, { skip });
else {
  const monitoring = await readMonitoring(control);
  // The tests mostly wait for the first scrape.
  describe(suite, { concurrency: true }, () => testPodMonitor(monitoring));
}

function testPodMonitor({ rules, podMonitor: monitor }: Monitoring): void {
  const endpoints = monitor.podMetricsEndpoints;

  /** The same metrics from one pod for each endpoint of the monitor: NAME-0, NAME-1. */
  const scraped = (name: string, metrics: Pod["metrics"], labels: Labels = {}): readonly Pod[] =>
    endpoints.map((endpoint, index) => ({
      labels: { namespace: "tenant", pod: `${name}-${index}`, ...labels },
      metrics,
      monitor,
      endpoint,
    }));

  /** How many alerts each rule raises if things stay as they are. */
  async function raised(query: Query): Promise<Readonly<Record<string, number>>> {
    const counts = rules.map(async ({ alert, expr }) => [alert, (await query(expr)).length] as const);
    return Object.fromEntries((await Promise.all(counts)).filter(([, count]) => count > 0));
  }

  it("keeps every sample of an agent of 0eaf7cd, which counts as the leader", async (t) => {
    const query = await startPrometheus(t, [
      webhook(),
      ...scraped("earlier", () => earlierAgent.healthy),
      ...scraped("follower", () => agent(false).registry.metrics()),
    ]);
    const kept = await query(`{pod=~"earlier-.*",installation="${installation}"}`);
    assert.deepEqual(
      { kept: kept.length, raised: await raised(query) },
      { kept: endpoints.length * samplesOf(earlierAgent.healthy).length, raised: {} },
    );
  });

  it("keeps the cluster that Prometheus gives a target, and nothing of another installation", async (t) => {
    const shown = (of: string) => () =>
      `stellar_peer_agent_leader{cluster="invented",installation="${of}"} 1\n`;
    const query = await startPrometheus(t, [
      ...scraped("given", shown(installation), { cluster: "east" }),
      ...scraped("none", shown(installation)),
      ...scraped("other", shown("another-system")),
    ]);
    const series = await query("stellar_peer_agent_leader");
    assert.deepEqual(
      series
        .map(({ pod, cluster, target_cluster }) => [pod, cluster, target_cluster].join(" ").trim())
        .toSorted(),
      ["given-0 east", "given-1 east", "none-0", "none-1"],
    );
  });

  it("lets no pod hide or raise an alert about the webhook, even one with its own monitor", async (t) => {
    const forged = new WebhookMetrics("1", installation);
    forged.certificateExpiry(() => 0);
    new ProvisionPrometheus(forged.registry).parameter(false);
    const metrics = (): Promise<string> => forged.registry.metrics();
    const query = await startPrometheus(t, [
      ...scraped("agent", () => agent(true).registry.metrics()),
      ...scraped("forged", metrics),
      { labels: { namespace: "tenant", pod: "unfiltered" }, metrics },
    ]);
    assert.deepEqual(await raised(query), { StellarPeerWebhookAbsent: 1 });
  });

  for (const [index, endpoint] of endpoints.entries())
    it(`lets a pod raise each alert about agents once, whatever labels it invents (endpoint ${index})`, async (t) => {
      const { discovery, publish, apply, failed, registry } = agent(false);
      failed(true);
      discovery.failing("StellarNode", true);
      discovery.viewUpdated(new Map(), new Map([["list-full", 1]]));
      publish.withholding("shrinking");
      apply.listRefused("schema");
      const problems = {
        noPeers: { reason: "none-listed", detail: "" },
        sharedNodeIds: [{ nodeId: "G", pods: ["a/v-0", "b/v-0"] }],
        sharedAddresses: [{ address: "127.0.0.6:11625", peers: 2 }],
      } as const;
      const troubled = {
        healthy: false,
        stalled: true,
        connected: 1,
        differs: 700_000,
        quorum: { failAt: 1 },
        problems,
      };
      apply.reconciled({ ...healthy, ...troubled });
      const inventing = (pod: string, metrics: Pod["metrics"]): Pod => ({
        labels: { namespace: "tenant", pod },
        metrics: async () =>
          (await metrics()).replaceAll(/^(\w+)\{(.*)$/gm, (line, name: string, rest: string) => {
            const invented = (x: string): string =>
              `${name}{cluster="${x}",network="${x}",x="${x}",${rest.replace(/reason="(?!list-full)/, `$&${x}`)}`;
            return /[{,]network=/.test(line) ? line : [line, invented("a"), invented("b")].join("\n");
          }),
        monitor,
        endpoint,
      });
      const query = await startPrometheus(t, [
        webhook(),
        inventing("today", () => {
          publish.refused();
          return registry.metrics();
        }),
        inventing("earlier", () => earlierAgent.troubled.replaceAll(/^(?!\w+_document_refused).*\n/gm, "")),
      ]);
      const aboutWebhook = new Set(["StellarPeerWebhookAbsent", "StellarPeerValidatorNotListed"]);
      const aboutAgents = rules.filter(
        ({ alert, expr }) => expr.includes("stellar_peer_agent_") && !aboutWebhook.has(alert),
      );
      assert.deepEqual(await raised(query), Object.fromEntries(aboutAgents.map(({ alert }) => [alert, 1])));
    });

  it("is limited to a few times what an agent shows, of which nothing is lost", async (t) => {
    const metrics = agent(true);
    const { discovery, publish, apply } = metrics;
    metrics.network("n".repeat(63));
    const networks = Array.from({ length: 200 }, (_, index) => [`network-${index}`, 1] as const);
    const omissions = Object.keys(omissionReasons).map((reason) => [reason, 1] as const);
    discovery.viewUpdated(new Map(networks), new Map(omissions));
    for (const reason of Object.keys(withholdReasons) as (keyof typeof withholdReasons)[])
      publish.withheld(reason);
    for (const verb of ["get", "list", "watch", "create", "update", "patch"])
      for (let code = 400; code < 412; code += 1) metrics.requested(verb, String(code));
    apply.reconciled({ ...healthy, quorum: { agree: 2, missing: 1, delayed: 1, disagree: 1, failAt: 1 } });
    const text = await metrics.registry.metrics();
    const { length } = samplesOf(text);
    assert.ok(length > 150 && length * 3 < monitor.sampleLimit, `${length} samples`);

    // A pod's name may have 253 characters.
    const pods = scraped("p".repeat(251), () => text);
    const query = await startPrometheus(t, [...pods, { labels: { pod: "unfiltered" }, metrics: () => text }]);
    const kept = async (pod = ""): Promise<ReadonlySet<string>> => {
      const series = await query(`{pod="${pod}",installation="${installation}"}`);
      return new Set(
        series.map((labels) =>
          JSON.stringify({ ...labels, job: undefined, namespace: undefined, pod: undefined }),
        ),
      );
    };
    const shown = await kept("unfiltered");
    assert.equal(shown.size, length);
    for (const { labels } of pods) assert.deepEqual(await kept(labels["pod"]), shown);
    for (const series of await query('{namespace="tenant"}')) {
      const labels = Object.entries(series);
      // The operator adds two more: container and endpoint.
      assert.ok((labels.length + 2) * 3 < monitor.labelLimit, JSON.stringify(series));
      for (const [name, value] of labels) {
        assert.ok(name.length * 3 < monitor.labelNameLengthLimit, name);
        assert.ok(value.length * 3 < monitor.labelValueLengthLimit, value);
      }
    }
  });

  it("finds agents on their node's network, which declare no port, at the port that their pod names", async () => {
    const [named, unnamed] = endpoints;
    assert.deepEqual([named?.port, unnamed?.port], ["agent-http", undefined]);
    /** Prometheus gives a container without ports only the pod's address (discovery/kubernetes, pod.go). */
    const container = (pod: string, ip: string, more: Labels = {}): Labels => ({
      __address__: ip,
      __meta_kubernetes_pod_ip: ip,
      __meta_kubernetes_pod_container_name: "peer-agent",
      pod,
      ...more,
    });
    const annotation = "__meta_kubernetes_pod_annotation_peer_discovery_stellar_org_health_port";
    const discovered = [
      container("ipv4", "10.0.0.7"),
      container("ipv6", "fd00::7"),
      container("annotated", "10.0.0.7", { [annotation]: "21627" }),
      container("with-port", "10.0.0.7", { __meta_kubernetes_pod_container_port_number: "11627" }),
      container("core", "10.0.0.7", { __meta_kubernetes_pod_container_name: "core" }),
    ];
    const targets = await relabelTargets(discovered, unnamed?.relabelings);
    assert.deepEqual(
      Object.fromEntries(targets.flatMap(({ pod, __address__ }) => (pod ? [[pod, __address__]] : []))),
      { ipv4: "10.0.0.7:11627", ipv6: "[fd00::7]:11627", annotated: "10.0.0.7:21627" },
    );
  });
}
