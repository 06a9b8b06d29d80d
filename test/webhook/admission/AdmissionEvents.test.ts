import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import type { EventNote } from "../../../lib/kube/EventRecorder.ts";
import { AdmissionEvents } from "../../../webhook/admission/AdmissionEvents.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { openNamespace } from "../../../testkit/api/memory/openNamespace.ts";
import { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";

class RecordedAdmissionEvents {
  readonly clock = new VirtualClock();
  readonly api = new MemoryApi({ clock: this.clock });
  readonly written: EventNote[] = [];
  readonly events = new AdmissionEvents({
    api: this.api,
    clock: this.clock,
    random: new SeededRandom(1),
    log: new RecordedLog(),
    namespaceSelector: "fleet=a",
    events: { record: (note) => void this.written.push(note) },
  });
  readonly #end = new AbortController();
  readonly #running = this.events.run(this.#end.signal).catch(() => undefined);

  async label(name: string, value: string): Promise<void> {
    const body = { metadata: { labels: { [labels.injection]: value, fleet: "a" } } };
    const reference = { apiVersion: "v1", kind: "Namespace", name };
    await this.api.patch(reference, { type: "merge", body }, { signal: this.#end.signal });
    await this.clock.advance(100);
  }

  record(namespace: string, name = "v0"): void {
    const regarding = { apiVersion: "v1", kind: "Pod", namespace, name };
    this.events.record({
      regarding,
      type: "Warning",
      reason: "AgentNotInjected",
      action: "Inject",
      note: "wrong",
    });
  }

  async close(): Promise<void> {
    this.#end.abort();
    await this.#running;
  }
}

async function withNamespaces(...names: readonly string[]): Promise<RecordedAdmissionEvents> {
  const scene = new RecordedAdmissionEvents();
  for (const name of names) await openNamespace(scene.api, name);
  await scene.clock.advance(1_000);
  return scene;
}

describe("Events about reviewed pods", () => {
  it("are written in enabled namespaces alone, as they are enabled now", async () => {
    const scene = await withNamespaces("a", "b");
    await scene.label("a", "enabled");
    for (const namespace of ["a", "b", "kube-system", "nowhere"]) scene.record(namespace);
    assert.deepEqual(
      scene.written.map(({ regarding }) => regarding.namespace),
      ["a"],
    );
    await scene.label("a", "disabled");
    scene.record("a");
    assert.equal(scene.written.length, 1);
    await scene.close();
  });

  it("cover a rollout, but are limited in a flood", async () => {
    const scene = await withNamespaces("a");
    await scene.label("a", "enabled");
    for (let pod = 0; pod < 1_000; pod += 1) scene.record("a", `v${pod}`);
    assert.equal(scene.written.length, 30);
    await scene.clock.advance(20_000);
    for (let pod = 0; pod < 1_000; pod += 1) scene.record("a", `v${pod}`);
    assert.equal(scene.written.length, 40);
    await scene.close();
  });

  it("are written however many another namespace causes, and in all no more than 150 at once", async () => {
    const names = Array.from({ length: 10 }, (_, index) => `n${index}`);
    const scene = await withNamespaces(...names);
    for (const name of names) await scene.label(name, "enabled");
    const flood = (namespace: string): void => {
      for (let pod = 0; pod < 1_000; pod += 1) scene.record(namespace, `v${pod}`);
    };
    flood("n0");
    scene.record("n1");
    assert.equal(scene.written.at(-1)?.regarding.namespace, "n1");
    for (const name of names) flood(name);
    assert.equal(scene.written.length, 150);
    await scene.close();
  });
});
