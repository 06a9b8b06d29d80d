import assert from "node:assert/strict";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "node:test";
import { fileSystemAccess } from "../../../agent/files/DirectoryAccess.ts";
import { MountedList } from "../../../agent/files/MountedList.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { Heartbeat } from "../../../lib/runtime/Heartbeat.ts";
import { type Clock, systemClock } from "../../../lib/runtime/Clock.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { MountedDirectory } from "./MountedDirectory.ts";
import { RecordedMountedMetrics } from "./RecordedMountedMetrics.ts";

/** Real time, but the periodic read after 15 s never comes, so only the watch can have seen a change. */
const withoutPeriodicReads: Clock = {
  ...systemClock,
  sleep: (milliseconds, signal) => systemClock.sleep(milliseconds > 5_000 ? 3_600_000 : milliseconds, signal),
};

function files(count: number, revision: string): Readonly<Record<string, string>> {
  const peers = Array.from({ length: count }, (_, index) => makeValidator(index + 1));
  return { ...renderPeers(peers), revision };
}

/** The loop over one directory. */
class WatchedDirectory {
  readonly log = new RecordedLog();
  readonly metrics = new RecordedMountedMetrics();
  readonly list: MountedList;
  changes = 0;
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;

  constructor(directory: string, clock: Clock = withoutPeriodicReads, heartbeat?: Heartbeat) {
    this.list = new MountedList({
      directoryAccess: fileSystemAccess,
      directory,
      clock,
      log: this.log,
      metrics: this.metrics,
      onChange: () => (this.changes += 1),
      ...(heartbeat && { heartbeat }),
    });
    this.#ended = this.list.run(this.#stop.signal).catch((error: unknown) => error);
  }

  get revision(): string | undefined {
    return this.list.status().revision;
  }

  async has(revision: string): Promise<void> {
    await eventually(`list ${revision} is mounted`, patience, () => this.revision === revision);
  }

  async refuses(reason: string): Promise<void> {
    await eventually(`a refusal: ${reason}`, patience, () => this.list.status().refusal?.reason === reason);
  }

  /** Stops the loop and returns the reason that it rejected with. */
  async end(reason = new Error("the test ends")): Promise<unknown> {
    this.#stop.abort(reason);
    return this.#ended;
  }
}

describe("the list in a mounted directory", () => {
  let mounted: MountedDirectory;
  const scenes: WatchedDirectory[] = [];

  function open(...options: ConstructorParameters<typeof WatchedDirectory>): WatchedDirectory {
    const scene = new WatchedDirectory(...options);
    scenes.push(scene);
    return scene;
  }

  beforeEach(async () => {
    mounted = await MountedDirectory.make();
  });

  afterEach(async () => {
    for (const scene of scenes.splice(0)) await scene.end();
    await mounted.remove();
  });

  it("is read at the start, and shortly after each swap of ..data", async () => {
    await mounted.swap(files(1, "1.1"));
    const scene = open(mounted.path);
    await scene.has("1.1");
    for (const revision of ["1.2", "1.3", "2.1"]) {
      await mounted.swap(files(2, revision));
      await scene.has(revision);
    }
    assert.equal(scene.changes, 4);
    assert.equal(scene.metrics.times("received"), 4);
  });

  it("is read once it is mounted, because the ConfigMap is optional", async () => {
    const scene = open(mounted.path);
    await mounted.swap(files(1, "1.1"));
    await scene.has("1.1");
  });

  it("is not announced again after a swap without a change", async () => {
    await mounted.swap(files(1, "1.1"));
    const scene = open(mounted.path);
    await scene.has("1.1");
    await mounted.swap(files(1, "1.1"));
    await mounted.swap(files(1, "1.2"));
    await scene.has("1.2");
    assert.equal(scene.changes, 2);
  });

  const good = files(2, "1.2");
  const broken: readonly (readonly [string, Readonly<Record<string, string>>, string])[] = [
    ["is truncated", { ...good, "peers.json": (good["peers.json"] ?? "").slice(0, 40) }, "not-json"],
    ["fails its schema", { ...good, "peers.json": `[{"name": 1}]` }, "schema"],
  ];
  for (const [what, data, reason] of broken)
    it(`keeps its last valid content if peers.json ${what}, until the next valid one`, async () => {
      await mounted.swap(files(1, "1.1"));
      const scene = open(mounted.path);
      await scene.has("1.1");
      await mounted.swap(data);
      await scene.refuses(reason);
      assert.equal(scene.list.current()?.document.peers.length, 1);
      assert.equal(scene.metrics.times(`rejected ${reason}`), 1);
      assert.deepEqual(
        scene.log.about("list.rejected").map((line) => line["reason"]),
        [reason],
      );
      assert.equal(scene.changes, 1);
      await mounted.swap(files(2, "1.3"));
      await scene.has("1.3");
      assert.equal(scene.list.status().refusal, undefined);
    });

  it("keeps its content if the ConfigMap is deleted", async () => {
    await mounted.swap(files(1, "1.1"));
    const scene = open(mounted.path);
    await scene.has("1.1");
    await mounted.swap({});
    assert.equal(scene.revision, "1.1");
    await mounted.swap(files(1, "1.2"));
    await scene.has("1.2");
    assert.equal(scene.changes, 2);
  });

  it("is read every 15 s in case an event was lost, with a heartbeat", async () => {
    await mounted.swap(files(1, "1.1"));
    const clock = new VirtualClock();
    const heartbeat = new Heartbeat("mounted list", clock, 30_000);
    const scene = open(mounted.path, clock, heartbeat);
    await scene.has("1.1");
    await mounted.swap(files(1, "1.2"));
    await scene.has("1.2");
    // Write inside the set's directory, which is not watched.
    await writeFile(join(mounted.path, "..data", "revision"), "1.3");
    await eventually("it reads again", patience, async () => {
      await clock.advanceWithIo(15_000);
      return scene.revision === "1.3" && heartbeat.overdue() === 0;
    });
  });

  it("is read again after a file system error, which is logged and counted once", async () => {
    await mkdir(join(mounted.path, "peers.json"));
    const clock = new VirtualClock();
    const scene = open(mounted.path, clock);
    await scene.refuses("unreadable");
    for (let read = 0; read < 3; read += 1) await clock.advanceWithIo(15_000);
    assert.equal(scene.metrics.times("rejected unreadable"), 1);
    assert.equal(scene.log.about("list.rejected").length, 1);
    await rm(join(mounted.path, "peers.json"), { recursive: true });
    await mounted.swap(files(1, "1.1"));
    await eventually("it reads again", patience, async () => {
      await clock.advanceWithIo(15_000);
      return scene.revision === "1.1";
    });
    assert.equal(scene.list.status().refusal, undefined);
  });

  it("is no longer read after the signal aborts: the loop rejects with its reason", async () => {
    const reason = new Error("asked to");
    assert.equal(await open(mounted.path).end(reason), reason);
  });
});
