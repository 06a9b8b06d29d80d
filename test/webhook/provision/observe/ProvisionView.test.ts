import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Collection, KubeApi, ListOptions } from "../../../../lib/kube/KubeApi.ts";
import { ApiError } from "../../../../lib/kube/ApiError.ts";
import { ListMemory } from "../../../../webhook/provision/observe/ListMemory.ts";
import {
  ProvisionView,
  type ProvisionViewOptions,
} from "../../../../webhook/provision/observe/ProvisionView.ts";
import { FaultyApi } from "../../../../testkit/api/FaultyApi.ts";
import { MemoryApi } from "../../../../testkit/api/memory/MemoryApi.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";
import { provisionSettings } from "../../../../testkit/fixtures/emptyCluster.ts";

const settings = { ...provisionSettings, apiPorts: [6443] };

/** Longer than any other delay that could wake a waiter. */
const slow = 5_000;

function viewOf(
  api: KubeApi,
  clock: VirtualClock,
  reported: Pick<ProvisionViewOptions, "onChange" | "onPods" | "onFailure">,
): ProvisionView {
  const selectors = { namespaceSelector: "", podSelector: "" };
  const [memory, random] = [new ListMemory(), { next: () => 0 }];
  return new ProvisionView({
    api,
    clock,
    random,
    settings,
    memory,
    links: undefined,
    ...selectors,
    ...reported,
  });
}

/** Starts a view whose list request number `late` is slow, and records when it first reports a complete observation. */
async function start(late: number) {
  const clock = new VirtualClock();
  const memory = new MemoryApi({ clock });
  const asked: Collection[] = [];
  const list = async (collection: Collection, options: ListOptions): Promise<unknown> => {
    if (asked.push(collection) === late) await clock.sleep(slow, options.signal);
    return memory.list(collection, options);
  };
  const api = new Proxy(memory, {
    get: (target, name) => {
      const member: unknown = name === "list" ? list : Reflect.get(target, name);
      return typeof member === "function" ? (member.bind(target) as unknown) : member;
    },
  }) as KubeApi;
  const reported: { provisioning?: number; surveying?: number } = {};
  const view: ProvisionView = viewOf(api, clock, {
    onChange: () => view.observe() && (reported.provisioning ??= clock.monotonic()),
    onPods: () => view.observePods() && (reported.surveying ??= clock.monotonic()),
    onFailure: (what) => assert.fail(what),
  });
  const ending = new AbortController();
  const began = clock.monotonic();
  const running = view.run(ending.signal).catch(() => undefined);
  await clock.advance(2 * slow);
  ending.abort();
  await running;
  const after = (at = Infinity): number => at - began;
  return { asked, provisioning: after(reported.provisioning), surveying: after(reported.surveying) };
}

describe("what the provisioner sees at its start", () => {
  it("is reported as soon as it is complete, whichever part comes last", async () => {
    const { asked } = await start(0);
    assert.equal(asked.length, 13);
    for (const late of asked.keys()) {
      const { provisioning, surveying } = await start(late + 1);
      const what = JSON.stringify(asked[late]);
      assert.ok(provisioning <= slow, `provisioning waits for ${what}`);
      assert.ok(surveying <= slow, `the survey waits for ${what}`);
    }
  });

  it("shows no pods while a watch fails: others may not be ready any more", async () => {
    const clock = new VirtualClock();
    const api = FaultyApi.inMemory(clock);
    const view = viewOf(api, clock, {
      onChange: () => undefined,
      onPods: () => undefined,
      onFailure: () => undefined,
    });
    const ending = new AbortController();
    const running = view.run(ending.signal).catch(() => undefined);
    await clock.advance(slow);
    assert.ok(view.observePods());
    api.trouble("Pod", new ApiError({ status: 429, reason: "TooManyRequests", message: "initializing" }));
    await clock.advance(60_000);
    assert.equal(view.observePods(), undefined);
    api.trouble("Pod", "none");
    await clock.advance(60_000);
    assert.ok(view.observePods());
    ending.abort();
    await running;
  });

  it("waits for no list of pods without an agent, which may be long", async () => {
    const { asked } = await start(0);
    const bare = [...asked.keys()].filter((index) => asked[index]?.labelSelector?.includes("!"));
    assert.equal(bare.length, 2);
    for (const late of bare) assert.equal((await start(late + 1)).provisioning, 0);
  });
});
