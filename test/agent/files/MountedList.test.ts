import assert from "node:assert/strict";
import { afterEach, describe, it } from "node:test";
import { MountedList } from "../../../agent/files/MountedList.ts";
import type { MountedFiles } from "../../../agent/files/readMountedFiles.ts";
import type { PodEvent } from "../../../agent/PodEvents.ts";
import { hashPeers, renderPeers } from "../../../lib/contract/renderPeers.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { RecordedMountedMetrics } from "./RecordedMountedMetrics.ts";
import { ScriptedDirectory } from "./ScriptedDirectory.ts";

function filesOf(count: number, revision: string): MountedFiles {
  const peers = Array.from({ length: count }, (_, index) => makeValidator(index + 1));
  return { ...renderPeers(peers), revision };
}

const two = filesOf(2, "1.1");

const three = filesOf(3, "1.2");

class ScriptedMount {
  readonly clock = new VirtualClock();
  readonly log = new RecordedLog();
  readonly metrics = new RecordedMountedMetrics();
  readonly events: PodEvent[] = [];
  readonly directory = new ScriptedDirectory();
  changes = 0;
  readonly list = new MountedList({
    directory: "/etc/stellar-peers",
    directoryAccess: this.directory,
    clock: this.clock,
    log: this.log,
    metrics: this.metrics,
    events: { record: (event) => void this.events.push(event) },
    onChange: () => (this.changes += 1),
  });
  readonly #stop = new AbortController();
  readonly #ended = this.list.run(this.#stop.signal).catch((error: unknown) => error);

  /** Mounts the content and lets the loop read it. */
  async put(content: MountedFiles | Error | undefined): Promise<void> {
    this.directory.put(content);
    await this.clock.advance(0);
  }

  async end(): Promise<void> {
    this.#stop.abort(new Error("the test ends"));
    await this.#ended;
  }
}

describe("the mounted list", () => {
  const scenes: ScriptedMount[] = [];

  function open(): ScriptedMount {
    const scene = new ScriptedMount();
    scenes.push(scene);
    return scene;
  }

  afterEach(async () => {
    for (const scene of scenes.splice(0)) await scene.end();
  });

  it("is undefined at first", async () => {
    const { clock, list } = open();
    await clock.advance(60_000);
    assert.equal(list.current(), undefined);
    assert.deepEqual(list.status(), { revision: undefined, hash: undefined, refusal: undefined });
  });

  it("has a time of arrival", async () => {
    const scene = open();
    await scene.clock.advance(700);
    await scene.put(two);
    const { document, receivedAt } = scene.list.current() ?? {};
    assert.deepEqual([document?.peers.map(({ name }) => name), receivedAt], [["v1", "v2"], 700]);
    assert.deepEqual(scene.list.status(), {
      revision: "1.1",
      hash: hashPeers(two["peers.json"] ?? ""),
      refusal: undefined,
    });
    assert.deepEqual([scene.metrics.counted, scene.changes], [["received"], 1]);
    const [line, ...more] = scene.log.about("list.received");
    assert.deepEqual([line?.level, more], ["debug", []]);
    assert.equal(line?.message, "the mounted list is revision 1.1 with 2 peers");
  });

  it("arrived when its reading began, so a view confirmed during a slow read is newer", async () => {
    const scene = open();
    const { signal } = new AbortController();
    scene.directory.pause = () => scene.clock.sleep(3_000, signal);
    await scene.clock.advance(20_000);
    scene.directory.put(two);
    await scene.clock.advance(3_000);
    assert.equal(scene.list.current()?.receivedAt, 20_000);
  });

  it("keeps its time of arrival if the same content is read again", async () => {
    const scene = open();
    await scene.put(two);
    await scene.clock.advance(60_000);
    scene.directory.touch();
    await scene.put({ ...two });
    assert.equal(scene.list.current()?.receivedAt, 0);
    assert.deepEqual([scene.metrics.times("received"), scene.changes], [1, 1]);
  });

  it("is new if only the revision changed, or if an older list returns", async () => {
    const scene = open();
    for (const [index, files] of [three, { ...three, revision: "2.1" }, two].entries()) {
      await scene.put(files);
      assert.equal(scene.changes, index + 1);
    }
    assert.equal(scene.list.status().revision, "1.1");
  });

  const text = two["peers.json"] ?? "";
  const refused: readonly (readonly [string, MountedFiles, string])[] = [
    ["a truncated list", { ...two, "peers.json": text.slice(0, -20) }, "not-json"],
    ["an empty file", { ...two, "peers.json": "" }, "not-json"],
    ["a list that fails its schema", { ...two, "peers.json": `[{"name": "v1"}]` }, "schema"],
    [
      "an address that contradicts itself",
      { ...two, "peers.json": text.replace("10.0.0.1:", "10.0.0.9:") },
      "inconsistent",
    ],
    ["no list", { revision: "1.1" }, "missing"],
    ["no revision", { "peers.json": text }, "revision"],
    ["half a revision", { ...two, revision: "1." }, "revision"],
    ["a list of more than 1 MiB", { ...two, "peers.json": text.padEnd(1_048_577) }, "too-large"],
  ];
  for (const [what, files, reason] of refused)
    it(`keeps its last valid content when ${what} is mounted, which is logged and counted once`, async () => {
      const scene = open();
      await scene.put(three);
      const before = scene.list.current();
      for (let round = 0; round < 3; round += 1) await scene.put(files);
      assert.equal(scene.list.current(), before);
      assert.equal(scene.list.status().revision, "1.2");
      assert.equal(scene.list.status().refusal?.reason, reason);
      assert.equal(scene.metrics.times(`rejected ${reason}`), 1);
      assert.equal(scene.metrics.refused, reason);
      assert.equal(scene.changes, 1);
      const [line, ...more] = scene.log.about("list.rejected");
      assert.deepEqual([line?.level, line?.["reason"], more], ["warn", reason, []]);
      assert.match(line?.message ?? "", /^ignoring the mounted list: .*; keeping the last valid one$/);
    });

  it("causes an Event if it is rejected", async () => {
    const scene = open();
    await scene.put({ ...two, "peers.json": "[" });
    const [event, ...more] = scene.events;
    assert.deepEqual([event?.reason, event?.type, more], ["PeersRefused", "Warning", []]);
    assert.match(event?.note ?? "", /ignoring the mounted list: .*JSON.*; there is no earlier one$/);
    assert.equal(scene.list.current(), undefined);
  });

  it("is no longer rejected after any valid list, even the same as before with a new time of arrival", async () => {
    const scene = open();
    await scene.put(two);
    await scene.clock.advance(700);
    await scene.put({ "peers.json": "{", revision: "1.1" });
    await scene.put(two);
    assert.equal(scene.list.status().refusal, undefined);
    assert.equal(scene.metrics.refused, undefined);
    assert.equal(scene.list.current()?.receivedAt, 700);
  });

  it("is present only while other programs can read the same", async () => {
    const scene = open();
    const away = [undefined, { ...two, revision: "newest" }, new Error("EIO")];
    assert.equal(scene.list.present(), undefined);
    for (const content of away) {
      await scene.put(two);
      assert.equal(scene.list.present(), scene.list.current());
      await scene.put(content);
      assert.deepEqual([scene.list.present(), scene.list.status().revision], [undefined, "1.1"]);
    }
  });

  it("is a change once more when the same content returns after an unmount", async () => {
    const scene = open();
    for (const content of [two, two, undefined, undefined]) await scene.put(content);
    assert.equal(scene.changes, 1);
    await scene.put(two);
    assert.equal(scene.changes, 2);
  });

  it("keeps its last valid content after an unmount", async () => {
    const scene = open();
    await scene.put(two);
    await scene.put(undefined);
    assert.equal(scene.list.status().revision, "1.1");
    assert.equal(scene.list.status().refusal, undefined);
  });

  it("keeps its last valid content while the directory is unreadable, and is rejected for that long", async () => {
    const scene = open();
    await scene.put(two);
    for (let read = 0; read < 3; read += 1) await scene.put(new Error("EACCES: permission denied"));
    assert.equal(scene.list.status().revision, "1.1");
    assert.deepEqual(scene.list.status().refusal, {
      reason: "unreadable",
      detail: "EACCES: permission denied",
    });
    assert.equal(scene.metrics.refused, "unreadable");
    assert.equal(scene.metrics.times("rejected unreadable"), 1);
    assert.equal(scene.log.about("list.rejected").length, 1);
    await scene.put(two);
    assert.deepEqual([scene.list.status().refusal, scene.metrics.refused], [undefined, undefined]);
  });

  it("is rejected again if the directory becomes readable with the same invalid content", async () => {
    const scene = open();
    await scene.put({ ...two, "peers.json": "[" });
    await scene.put(new Error("EIO"));
    await scene.put({ ...two, "peers.json": "[" });
    assert.equal(scene.list.status().refusal?.reason, "not-json");
    assert.equal(scene.metrics.refused, "not-json");
  });
});
