import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { AgentMetrics } from "../../../agent/status/AgentMetrics.ts";

/** Uses every metric as the loops do. */
function use(metrics: AgentMetrics): void {
  const { discovery, publish, apply } = metrics;
  discovery.viewUpdated(new Map([["testnet", 3]]), new Map([["suspended", 1]]));
  discovery.aged(1_500);
  discovery.changed();
  discovery.failing("StellarNode", true);
  discovery.sourceChanged("stellarnodes");
  publish.written(3);
  publish.withheld("shrinking");
  publish.withholding("shrinking");
  publish.failed();
  publish.conflict();
  publish.refused();
  publish.restored();
  apply.listReceived();
  apply.listRejected("schema");
  apply.listRefused("schema");
  apply.reloaded("unsupported");
  apply.dialed("asked");
  apply.confirmed(250);
  apply.reconciled({
    healthy: true,
    source: "picture",
    planned: 8,
    connected: 7,
    unread: 1,
    differs: 1_500,
    quorum: { agree: 2, missing: 1, failAt: 1, phase: "EXTERNALIZE" },
  });
  metrics.leading(true);
}

async function valueOf({ registry }: AgentMetrics, line: string): Promise<string | undefined> {
  const text = await registry.metrics();
  const found = text.split("\n").find((candidate) => candidate.startsWith(`${line} `));
  return found?.slice(line.length + 1);
}

describe("the agent's metrics", () => {
  const metrics = new AgentMetrics({ version: "1.2.3" });
  use(metrics);

  it("are named stellar_peer_agent_, besides those of Node and the process, and all have a help text", async () => {
    for (const { name, help } of await metrics.registry.getMetricsAsJSON()) {
      assert.match(name, /^(stellar_peer_agent|process|nodejs)_[a-z][a-z0-9_]*$/);
      assert.ok(help.length > 10, name);
    }
  });

  it("follow Prometheus's naming: _total for counters only, and base units", async () => {
    for (const { name, type } of await metrics.registry.getMetricsAsJSON()) {
      // Released under these names, and deprecated.
      if (/^stellar_peer_agent_nodejs_active_\w+_total$/.test(name)) continue;
      assert.equal(name.endsWith("_total"), String(type) === "counter", name);
      assert.doesNotMatch(name, /_(ms|milliseconds|minutes|kb|mb|percent|count|sum|bucket)$/, name);
    }
  });

  it("leave out heap spaces and garbage collections, except under their deprecated names", async () => {
    const text = await metrics.registry.metrics();
    assert.doesNotMatch(text, /^nodejs_(heap_space|gc)_/m);
    assert.match(text, /^process_resident_memory_bytes /m);
    assert.match(text, /^nodejs_eventloop_lag_seconds /m);
  });

  it("leave out the sampled lag of the event loop, which includes the time between samples", async () => {
    assert.doesNotMatch(await metrics.registry.metrics(), /nodejs_eventloop_lag_\w+_seconds/);
  });

  it("have the labels installation and network, unless a series has its own network", async () => {
    const labelled = new AgentMetrics({ version: "1.2.3", installation: "stellar-system" });
    use(labelled);
    labelled.requested("list", "200");
    labelled.network("mainnet");
    const text = await labelled.registry.metrics();
    for (const line of text.split("\n").filter((one) => one !== "" && !one.startsWith("#")))
      assert.match(line, /\{.*installation="stellar-system".*\}/);
    assert.match(text, /picture_peers\{network="testnet",installation="stellar-system"\} 3/);
    assert.match(text, /leader\{installation="stellar-system",network="mainnet"\} 1/);
    labelled.network("n".repeat(64));
    assert.match(await labelled.registry.metrics(), /leader\{.*network="other"\} 1/);
  });

  it("are in seconds", async () => {
    assert.equal(await valueOf(metrics, "stellar_peer_agent_picture_age_seconds"), "1.5");
    assert.equal(await valueOf(metrics, "stellar_peer_agent_confirmation_seconds_sum"), "0.25");
    assert.equal(await valueOf(metrics, 'stellar_peer_agent_confirmation_seconds_bucket{le="0.25"}'), "1");
  });

  it("count results of applying", async () => {
    const lines = {
      lists_received_total: "1",
      'lists_rejected_total{reason="schema"}': "1",
      'list_refused{reason="schema"}': "1",
      list_differs_seconds: "1.5",
      'peers_source{source="picture"}': "1",
      'core_reloads_total{result="unsupported"}': "1",
      'core_dials_total{result="asked"}': "1",
      core_healthy: "1",
      'peers{state="planned"}': "8",
      'peers{state="connected"}': "7",
      core_quorum_fail_at: "1",
      'core_quorum_validators{state="missing"}': "1",
      'core_quorum_phase{phase="externalize"}': "1",
      leader: "1",
    };
    for (const [line, value] of Object.entries(lines))
      assert.equal(await valueOf(metrics, `stellar_peer_agent_${line}`), value, line);
  });

  it("forget former networks, reasons and sources", async () => {
    const changing = new AgentMetrics({ version: "1.2.3" });
    use(changing);
    changing.discovery.viewUpdated(new Map([["mainnet", 1]]), new Map());
    changing.apply.reconciled({
      healthy: false,
      source: "file",
      planned: 0,
      connected: 0,
      unread: 0,
      differs: 0,
    });
    changing.apply.listRefused(undefined);
    const gone = [
      'picture_peers{network="testnet"}',
      'picture_omissions{reason="suspended"}',
      'peers_source{source="picture"}',
      'list_refused{reason="schema"}',
      'core_quorum_validators{state="missing"}',
      'core_quorum_phase{phase="externalize"}',
    ];
    for (const line of gone)
      assert.equal(await valueOf(changing, `stellar_peer_agent_${line}`), undefined, line);
    assert.equal(await valueOf(changing, 'stellar_peer_agent_peers_source{source="file"}'), "1");
    assert.equal(await valueOf(changing, "stellar_peer_agent_core_healthy"), "0");
  });

  it("count a lasting failure once", async () => {
    const failing = new AgentMetrics({ version: "1.2.3" });
    const line = 'stellar_peer_agent_discovery_failures_total{kind="StellarNode"}';
    for (const now of [true, true, false, true]) failing.discovery.failing("StellarNode", now);
    assert.equal(await valueOf(failing, line), "2");
  });

  it("have no address, pod or error message in their labels", async () => {
    const labels = (await metrics.registry.metrics()).match(/\{[^}]*\}/g) ?? [];
    const own = labels.filter((label) => !/version|le=|type|kind=|quantile/.test(label));
    for (const label of own) assert.match(label, /^\{([a-z]+="[a-z_]+",?)+\}$/);
  });
});
