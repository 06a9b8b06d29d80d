import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { Notifier } from "../../../lib/runtime/Notifier.ts";
import { parseInjectionSettings } from "../../../lib/inject/injectionSettings.ts";
import { ParameterLimits } from "../../../webhook/provision/ParameterLimits.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { readLimitRange } from "../../../lib/inject/resources/LimitRange.ts";

const minute = 60_000;

const range = readLimitRange({ spec: { limits: [{ type: "Pod", max: { cpu: "1" } }] } });

/** Syncs one namespace's limits for ten minutes, while pods change every second. */
async function keep(refusal: ApiError) {
  const clock = new VirtualClock();
  const api = FaultyApi.inMemory(clock);
  const log = new RecordedLog();
  const changed = new Notifier();
  const metadata = { namespace: "stellar-system", name: "injection" };
  api.server.put({ apiVersion: "v1", kind: "ConfigMap", metadata });
  const attempts: number[] = [];
  let refuses = true;
  api.before = ({ verb }) => {
    if (verb !== "patch") return;
    attempts.push(clock.monotonic());
    if (refuses) throw refusal;
  };
  const limits = new ParameterLimits({
    api,
    clock,
    random: { next: () => 0.5 },
    log,
    settings: parseInjectionSettings({ AGENT_IMAGE: "agent:1" }, "1.0.0").settings,
    parameter: "injection",
    limits: () => new Map([["a", { ranges: [range], quotas: [] }]]),
    changed,
    serverMinor: () => 37,
    onFound: () => undefined,
  });
  const ending = new AbortController();
  const running = limits.run(ending.signal).catch(() => undefined);
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      changed.notify();
      await clock.advance(1_000);
    }
  };
  await pass(600);
  const refused = [...attempts];
  refuses = false;
  await pass(60);
  const written = attempts.length - refused.length;
  ending.abort();
  await running;
  return { refused, written, reported: log.about("policy.parameter.failed") };
}

describe("limits that the API server does not let into the injection parameter", () => {
  it("are retried with backoff until they are stored, and reported once", async () => {
    const { refused, written, reported } = await keep(
      new ApiError({ status: 403, reason: "Forbidden", message: "not now" }),
    );
    assert.ok(
      refused.length >= 600 / 35 && refused.length <= 40,
      `${refused.length} attempts in ten minutes`,
    );
    assert.equal(written, 1);
    assert.equal(reported.length, 1);
  });

  it("wait as long as the server asks", async () => {
    const { refused } = await keep(
      new ApiError({ status: 429, reason: "TooManyRequests", message: "later", retryAfter: 5 * minute }),
    );
    assert.equal(refused.length, 2);
  });
});
