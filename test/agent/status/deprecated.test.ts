import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { AgentMetrics } from "../../../agent/status/AgentMetrics.ts";
import { formerEventField, withDeprecatedFields } from "../../../agent/status/deprecated.ts";
import { createLog } from "../../../lib/runtime/createLog.ts";
import { Simulation } from "../../soak/simulation/Simulation.ts";

describe("the deprecated fields of /status", async () => {
  const world = new Simulation(1);
  await world.open();
  const starting = world.agents().map((agent) => withDeprecatedFields(agent.status()));
  await world.time.runUntil(180_000);
  const [settled] = world.agents().map((agent) => withDeprecatedFields(agent.status()));
  for (const process of world.processes()) process.kill();
  assert.ok(settled);

  it("name no revision before there is a list", () => {
    for (const { apply } of starting) assert.deepEqual(JSON.parse(JSON.stringify(apply.revision)), {});
  });

  it("name the mounted revision once Core is connected to its peers", () => {
    const { apply, documents, file } = settled;
    const { revision } = file;
    assert.match(revision ?? "", /^\d+\.\d+$/);
    assert.deepEqual(apply.revision, { seen: revision, applied: revision, confirmed: revision });
    assert.deepEqual([documents.source, documents.behind, documents.api.revision], ["api", 0, revision]);
    assert.deepEqual(apply.documents, documents);
    assert.equal(typeof apply.core.info?.ledgerAge, "number");
    assert.equal(apply.core.info?.ledgerAge, apply.core.info?.ledgerAgeSeconds);
  });

  it("name the mounted revision if the list only adds the names of networks", () => {
    const { apply } = withDeprecatedFields({
      ...settled,
      discovery: { ...settled.discovery, peersByNetwork: { "": 3 } },
      file: { ...settled.file, hash: "with names" },
    });
    assert.equal(apply.revision.confirmed, settled.file.revision);
  });

  it("show in milliseconds how far the mounted list is behind, and what it lacks of the own network", () => {
    const missing = [`10.0.0.9:11625#${settled.apply.network}`, "10.0.0.8:11625#another"];
    const { apply, documents } = withDeprecatedFields({
      ...settled,
      discovery: { ...settled.discovery, hash: "newer", ageSeconds: 2 },
      file: { ...settled.file, hash: settled.apply.applied },
      peers: { ...settled.peers, hash: "newer", differs: { missing, extra: [], count: 2, seconds: 40 } },
    });
    assert.deepEqual([documents.behind, documents.api.age], [40_000, 2_000]);
    assert.deepEqual([documents.api.revision, apply.revision.seen], [undefined, undefined]);
    assert.equal(apply.revision.applied, settled.file.revision);
    assert.deepEqual(apply.unlisted, ["10.0.0.9:11625"]);
  });
});

describe("the deprecated metrics", () => {
  const gauges = { healthy: true, planned: 1, connected: 1, unread: 0, differs: 1_500 };
  const scrape = async ({ registry }: AgentMetrics) =>
    (await registry.metrics()).match(/(?<=^stellar_peer_agent_)document.*/gm);

  it("follow their successors, however many scrapes run at once", async () => {
    const metrics = new AgentMetrics({ version: "1.2.3" });
    metrics.discovery.changed();
    metrics.discovery.changed();
    metrics.apply.listReceived();
    metrics.apply.listRejected("schema");
    metrics.apply.listRefused("schema");
    metrics.apply.reconciled({ ...gauges, source: "picture" });
    const counters = [
      'documents_received_total{source="file"} 1',
      'documents_received_total{source="api"} 2',
      'documents_rejected_total{source="file",reason="schema"} 1',
    ];
    for (const lines of await Promise.all([scrape(metrics), scrape(metrics)]))
      assert.deepEqual(lines, [
        ...counters,
        'document_refused{source="file",reason="schema"} 1',
        'document_source{source="api"} 1',
        "document_behind_seconds 1.5",
      ]);
    metrics.apply.listRefused(undefined);
    metrics.apply.reconciled({ ...gauges, source: "file", differs: 0 });
    assert.deepEqual(await scrape(metrics), [
      ...counters,
      'document_source{source="file"} 1',
      "document_behind_seconds 0",
    ]);
  });

  it("include those of the process, and say that they are deprecated", async () => {
    const text = await new AgentMetrics({ version: "1.2.3" }).registry.metrics();
    assert.match(text, /^stellar_peer_agent_process_resident_memory_bytes [1-9]/m);
    const helps = text.match(/^# HELP stellar_peer_agent_(document|process_|nodejs_).*/gm) ?? [];
    assert.ok(helps.length > 5);
    for (const help of helps) assert.match(help, /^# HELP \w+ Deprecated: /);
  });
});

it("a renamed log event has one line, with both names", () => {
  const lines: { event: string; formerly?: string }[] = [];
  const write = (line: string) => void lines.push(JSON.parse(line));
  const log = createLog({ level: "info", base: {}, context: formerEventField }, { write });
  log.warn({ event: "list.rejected" }, "ignoring the mounted list");
  log.info({ event: "core.healthy" }, "Core is healthy");
  assert.deepEqual(
    lines.map(({ event, formerly }) => [event, formerly]),
    [
      ["list.rejected", "document.rejected"],
      ["core.healthy", undefined],
    ],
  );
});
