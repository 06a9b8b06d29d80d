import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { fileSystemAccess } from "../../../agent/files/DirectoryAccess.ts";
import { MountedList } from "../../../agent/files/MountedList.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { MountedDirectory } from "./MountedDirectory.ts";
import { RecordedMountedMetrics } from "./RecordedMountedMetrics.ts";

/** `npm run test:long -- swaps` does 100,000. */
const swaps = Number(process.env["SWAPS"] ?? 300);

/** The nth set. Its peer count depends on its revision, so the test can detect a mix of two sets. */
function setOf(number: number): Readonly<Record<string, string>> {
  const peers = Array.from({ length: 1 + (number % 17) }, (_, index) => makeValidator(index + 1));
  return { ...renderPeers(peers), revision: `1.${number}` };
}

describe(`${swaps} swaps of the mounted directory, 1 to 20 ms apart`, () => {
  const log = new RecordedLog();
  const ending = new AbortController();
  let directory: MountedDirectory;
  let list: MountedList;
  let running: Promise<unknown>;
  const torn: string[] = [];
  let newest = 0;
  let seen = 0;

  /** Checks that the current document comes from one complete set, and that its revision never decreases. */
  function check(): void {
    const document = list.current()?.document;
    if (!document) return;
    seen += 1;
    const { sequence } = document.revision;
    if (document.peers.length !== 1 + (sequence % 17))
      torn.push(`1.${sequence} with ${document.peers.length}`);
    if (sequence < newest) torn.push(`1.${sequence} after 1.${newest}`);
    newest = Math.max(newest, sequence);
  }

  before(async () => {
    directory = await MountedDirectory.make();
    list = new MountedList({
      directoryAccess: fileSystemAccess,
      directory: directory.path,
      clock: systemClock,
      log,
      metrics: new RecordedMountedMetrics(),
      onChange: check,
    });
    running = list.run(ending.signal).catch(() => undefined);
  });
  after(async () => {
    ending.abort();
    await running;
    await directory.remove();
  });

  it("end with the last set, and never show an incomplete one", async () => {
    for (let number = 1; number <= swaps; number += 1) {
      await directory.swap(setOf(number));
      await systemClock.sleep(1 + Math.random() * 19, ending.signal);
      if (number % 10_000 === 0) console.log(`${number} swaps, ${seen} taken in`);
    }
    await eventually("the last set", longPatience, () => newest === swaps);
    assert.deepEqual(torn, []);
    assert.deepEqual(log.about("list.rejected"), []);
    assert.ok(seen > swaps / 100, `only ${seen} of ${swaps} were taken in`);
  });
});
