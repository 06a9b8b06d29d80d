import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { connect } from "node:net";
import { afterEach, beforeEach, describe, it } from "node:test";
import { AgentHttpServer } from "../../../agent/status/AgentHttpServer.ts";
import { AgentMetrics } from "../../../agent/status/AgentMetrics.ts";
import { Heartbeat } from "../../../lib/runtime/Heartbeat.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";

const paths = ["/healthz", "/readyz", "/metrics", "/status", "/core/healthz"];

describe("the agent's HTTP server", () => {
  let clock: VirtualClock;
  let log: RecordedLog;
  let heartbeats: readonly Heartbeat[];
  let started: boolean;
  let status: () => unknown;
  let failure: string | undefined;
  let coreProblem: string | undefined;
  let server: AgentHttpServer;
  let url: string;

  function make(port = 0, host = "127.0.0.1", keepsRunning = false): AgentHttpServer {
    return new AgentHttpServer({
      host,
      port,
      clock,
      log,
      registry: new AgentMetrics({ version: "1.2.3" }).registry,
      heartbeats: () => heartbeats,
      keepsRunning,
      failure: () => failure,
      checkCore: () => Promise.resolve(coreProblem),
      started: () => started,
      status: () => status(),
    });
  }

  function get(path: string, init?: RequestInit): Promise<Response> {
    return fetch(url + path, init);
  }

  beforeEach(async () => {
    clock = new VirtualClock();
    log = new RecordedLog();
    heartbeats = [new Heartbeat("discovery", clock, 30_000), new Heartbeat("apply", clock, 10_000)];
    started = true;
    failure = undefined;
    coreProblem = undefined;
    status = () => ({ version: "1.2.3", leadership: { role: "following" } });
    server = make();
    url = `http://127.0.0.1:${await server.listen()}`;
  });

  afterEach(() => server.close());

  it("logs its address", () => {
    const [line] = log.about("http.listening");
    assert.equal(`http://127.0.0.1:${String(line?.["port"])}`, url);
  });

  it("is healthy while all loops make progress", async () => {
    await clock.advance(29_000);
    const answer = await get("/healthz");
    assert.deepEqual([answer.status, await answer.text()], [200, "ok\n"]);
    assert.match(answer.headers.get("content-type") ?? "", /^text\/plain/);
  });

  it("names a stalled loop, and is healthy again when it continues", async () => {
    await clock.advance(30_001);
    const answer = await get("/healthz");
    assert.deepEqual([answer.status, await answer.text()], [503, "the apply loop is overdue by 1 s\n"]);
    heartbeats[1]?.beat();
    assert.equal((await get("/healthz")).status, 200);
  });

  it("names all stalled loops", async () => {
    await clock.advance(100_000);
    const text = await (await get("/healthz")).text();
    assert.deepEqual(text.trim().split("\n"), [
      "the discovery loop is overdue by 10 s",
      "the apply loop is overdue by 70 s",
    ]);
  });

  it("is ready once it has started, even if its loops stall", async () => {
    started = false;
    const answer = await get("/readyz");
    assert.deepEqual([answer.status, await answer.text()], [503, "starting\n"]);
    started = true;
    await clock.advance(1_000_000);
    assert.equal((await get("/readyz")).status, 200);
  });

  it("answers for Core on one path, and on no other", async () => {
    assert.equal(await (await get("/core/healthz")).text(), "ok\n");
    coreProblem = "Core is booting";
    const answer = await get("/core/healthz");
    assert.deepEqual([answer.status, await answer.text()], [503, "Core is booting\n"]);
    for (const path of ["/healthz", "/readyz"]) assert.equal((await get(path)).status, 200);
  });

  it("shows no outdated status or metrics while the agent has failed, and still answers for Core", async () => {
    failure = "a loop has failed";
    const codes = await Promise.all(paths.map(async (path) => (await get(path)).status));
    assert.deepEqual(codes, [200, 200, 503, 503, 200]);
  });

  it("shows metrics in Prometheus's text format", async () => {
    const answer = await get("/metrics");
    assert.equal(answer.status, 200);
    assert.match(answer.headers.get("content-type") ?? "", /^text\/plain; version=0\.0\.4/);
    assert.match(await answer.text(), /^stellar_peer_agent_build_info\{version="1\.2\.3"\} 1$/m);
  });

  it("shows its status as readable JSON", async () => {
    const answer = await get("/status");
    assert.match(answer.headers.get("content-type") ?? "", /^application\/json/);
    const text = await answer.text();
    assert.deepEqual(JSON.parse(text), status());
    assert.ok(text.includes("\n  ") && text.endsWith("\n"));
  });

  it("answers 500 and logs the error if the status fails", async () => {
    status = () => {
      throw new Error("secret detail");
    };
    const answer = await get("/status");
    assert.equal(answer.status, 500);
    assert.doesNotMatch(await answer.text(), /secret/);
    assert.equal(log.about("http.failed").length, 1);
    assert.equal((await get("/healthz")).status, 200);
    status = () => "well";
    assert.equal((await get("/status")).status, 200);
  });

  it("renders its status once for all requests within a quarter of a second", async () => {
    let made = 0;
    status = () => (made += 1);
    const answers = await Promise.all(Array.from({ length: 30 }, async () => (await get("/status")).text()));
    assert.deepEqual(new Set(answers), new Set(["1\n"]));
    await clock.advance(250);
    assert.equal(await (await get("/status")).text(), "2\n");
  });

  it("answers unknown paths with a list of known ones", async () => {
    for (const path of ["/", "/healthz/x", "/Status", "/config", "//status", "/%zz"]) {
      const answer = await get(path);
      assert.ok([400, 404].includes(answer.status), `${path}: ${answer.status}`);
    }
    assert.deepEqual(await (await get("/config")).json(), { error: "not found", paths });
    assert.deepEqual(log.about("http.failed"), []);
  });

  for (const method of ["POST", "PUT", "PATCH", "DELETE", "OPTIONS"])
    it(`is read-only: ${method} is not allowed`, async () => {
      for (const path of paths) {
        const answer = await get(path, { method });
        assert.deepEqual([path, answer.status, answer.headers.get("allow")], [path, 405, "GET, HEAD"]);
      }
      assert.equal((await get("/config", { method })).status, 404);
      assert.deepEqual(log.about("http.failed"), []);
    });

  it("accepts no body of any type, size or form", async () => {
    const bodies = [
      ["application/json", "{"],
      ["application/json", "x".repeat(100_000)],
      ["application/xml", "<x/>"],
    ] as const;
    for (const [type, body] of bodies)
      for (const path of ["/status", "/config"]) {
        const answer = await get(path, { method: "POST", body, headers: { "content-type": type } });
        assert.ok(answer.status >= 400 && answer.status < 500, `${type} to ${path}: ${answer.status}`);
      }
    assert.deepEqual(log.about("http.failed"), []);
  });

  it("answers HEAD like GET, without a body", async () => {
    for (const path of paths) {
      const answer = await get(path, { method: "HEAD" });
      assert.deepEqual([answer.status, await answer.text()], [200, ""]);
    }
  });

  it("closes open connections when it closes", async () => {
    const socket = connect(Number(new URL(url).port), "127.0.0.1");
    const ended = new Promise<void>((resolve) => {
      socket.once("close", () => resolve());
      socket.once("error", () => resolve());
    });
    await new Promise<void>((resolve) => {
      socket.once("connect", () => resolve());
    });
    await server.close();
    await ended;
    await assert.rejects(get("/healthz"));
  });

  it("works without a port that another program has, and says what to do", async () => {
    const other = createServer();
    await once(other.listen(0, "127.0.0.1"), "listening");
    try {
      assert.equal(await make((other.address() as AddressInfo).port).listen(), undefined);
      const [line] = log.about("http.unavailable");
      assert.equal(line?.level, "warn");
      assert.match(line.message, /annotation peer-discovery\.stellar\.org\/health-port/);
    } finally {
      other.close();
    }
  });

  it("rejects if its address does not exist, except in a pod", async () => {
    assert.equal(await make(0, "192.0.2.1", true).listen(), undefined);
    assert.match(log.about("http.unavailable")[0]?.message ?? "", /EADDRNOTAVAIL/);
    await assert.rejects(make(0, "192.0.2.1").listen(), { code: "EADDRNOTAVAIL" });
  });
});
