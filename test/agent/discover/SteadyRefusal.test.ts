import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { SteadyRefusal } from "../../../agent/discover/SteadyRefusal.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import type { KubeList, ListOptions } from "../../../lib/kube/KubeApi.ts";
import { VirtualClock } from "../../lab/VirtualClock.ts";

const minute = 60_000;
const missing = refusal(404);

function refusal(status: number, retryAfter?: number): ApiError {
  const message = `status ${status}`;
  return new ApiError({ status, reason: "Failed", message, ...(retryAfter !== undefined && { retryAfter }) });
}

/** Checks for 404s from an API whose response the test can change. */
function start(t: TestContext, answer: ApiError) {
  const clock = new VirtualClock();
  const scene = { clock, answer, asked: [] as { readonly at: number; readonly options: ListOptions }[] };
  const list = (_collection: unknown, options: ListOptions): Promise<KubeList<never>> => {
    scene.asked.push({ at: clock.monotonic(), options });
    return Promise.reject(scene.answer);
  };
  const refusal = new SteadyRefusal({
    api: { list },
    clock,
    random: { next: () => 0.999 },
    collection: { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" },
    status: 404,
    needed: () => true,
    onChange: () => undefined,
  });
  const ending = new AbortController();
  const running = refusal.run(ending.signal).catch(() => undefined);
  t.after(async () => {
    ending.abort();
    await running;
  });
  refusal.failed(answer);
  return Object.assign(scene, { refusal });
}

describe("a search for a steady refusal", () => {
  it("asks for one object, which no server has to read a whole collection for", async (t) => {
    const { asked, clock } = start(t, missing);
    await clock.advance(minute);
    assert.ok(asked.length >= 9, `${asked.length} requests`);
    for (const { options } of asked)
      assert.deepEqual([options.limit, options.resourceVersion], [1, undefined]);
  });

  it("waits for as long as the server asks", async (t) => {
    const { asked, clock } = start(t, refusal(429, minute));
    await clock.advance(10 * minute + 1_000);
    assert.deepEqual(
      asked.map(({ at }) => at / minute),
      [1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
    );
  });

  it("asks ever less often while the server answers otherwise, up to every 30 s", async (t) => {
    const { asked, clock } = start(t, refusal(500));
    await clock.advance(3 * minute);
    const gaps = asked.map(({ at }, index) => Math.round((at - (asked[index - 1]?.at ?? 0)) / 1_000));
    assert.deepEqual(gaps, [5, 10, 20, 30, 30, 30, 30]);
  });

  it("asks often again once the answer is the one that it looks for", async (t) => {
    const scene = start(t, refusal(500));
    await scene.clock.advance(3 * minute);
    assert.equal(scene.refusal.lastedFor(), undefined);
    scene.answer = missing;
    await scene.clock.advance(2 * minute);
    assert.ok((scene.refusal.lastedFor() ?? 0) > 80_000, `${scene.refusal.lastedFor()} ms`);
  });
});
