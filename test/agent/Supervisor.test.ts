import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Supervisor } from "../../agent/Supervisor.ts";
import { ConfigurationError } from "../../lib/runtime/ConfigurationError.ts";
import { Heartbeat } from "../../lib/runtime/Heartbeat.ts";
import { RecordedLog } from "../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../testkit/time/VirtualClock.ts";

/** Starts a supervisor whose agents fail after these milliseconds, one after the other. The last one never does. */
function start(lifetimes: readonly (number | Error)[], keepsRunning = true) {
  const [clock, log, ending] = [new VirtualClock(), new RecordedLog(), new AbortController()];
  const starts: number[] = [];
  const counts = { closed: 0 };
  const create = () => {
    const lifetime = lifetimes[starts.push(clock.monotonic()) - 1] ?? Infinity;
    if (lifetime instanceof Error) throw lifetime;
    const run = async (signal: AbortSignal) => {
      await clock.sleep(lifetime, signal).catch(() => undefined);
      if (!signal.aborted) throw new Error("a secret");
    };
    const agent = { heartbeats: [new Heartbeat("apply", clock, 1_000)], run, status: () => starts.length };
    return { agent, close: () => (counts.closed += 1) };
  };
  const supervisor = new Supervisor({ create, keepsRunning, clock, log, random: { next: () => 1 } });
  return { clock, counts, ending, log, starts, supervisor, ended: supervisor.run(ending.signal) };
}

describe("the agent's supervisor", () => {
  it("reports a failed loop, releases its agent, and starts a new one", async () => {
    const { clock, counts, log, supervisor } = start([1_000]);
    await clock.advance(1_000);
    assert.equal(supervisor.failure(), "one of its loops has failed; its log has the error");
    assert.match(log.about("agent.failed")[0]?.message ?? "", /a secret; .* tries again in 2 s/);
    assert.deepEqual([counts.closed, supervisor.heartbeats(), supervisor.started()], [1, [], true]);
    await clock.advance(2_000);
    assert.deepEqual([supervisor.failure(), supervisor.status()], [undefined, 2]);
    assert.equal(supervisor.heartbeats().length, 1);
  });

  it("waits longer after each failure, up to five minutes, until an agent has run for ten", async () => {
    const { clock, starts } = start([...Array<number>(10).fill(0), 600_000]);
    await clock.advance(3_600_000);
    const gaps = starts.slice(1).map((at, index) => (at - (starts[index] ?? 0)) / 1_000);
    assert.deepEqual(gaps, [2, 4, 8, 16, 32, 64, 128, 256, 300, 300, 602]);
  });

  it("names an invalid setting without its value, and stops at a signal while it waits", async () => {
    const problem = 'CORE_URL is "http://a:secret@core", and must be an http URL';
    const { clock, ended, ending, log, supervisor } = start([new ConfigurationError([problem])]);
    await clock.advance(1);
    assert.equal(supervisor.failure(), 'CORE_URL is "…", and must be an http URL');
    assert.ok(log.about("configuration.invalid")[0]?.message.startsWith(problem));
    assert.equal(supervisor.started(), false);
    ending.abort();
    await ended;
  });

  it("rejects with the failure outside a pod", async () => {
    const { clock, ended } = start([1_000], false);
    await Promise.all([assert.rejects(ended, /a secret/), clock.advance(1_000)]);
  });
});
