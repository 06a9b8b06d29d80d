import assert from "node:assert/strict";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";
import { checkFile, CorpusCounts } from "./checkFile.ts";
import { CorpusServer } from "./CorpusServer.ts";
import { KubectlReader } from "./KubectlReader.ts";
import { readCorpus, renderCharts } from "./readCorpus.ts";

/**
 * `CORPUS=FOLDER npm run test:long -- corpus`: tests third-party manifests, one folder per source. Renders charts with their
 * default values and uses plain manifests unchanged. Stores none of them.
 */

const folder = process.env["CORPUS"];

assert.ok(folder, "CORPUS must name a folder with a folder for each source");

const control = await useControlPlane(import.meta.url);

assert.ok(control.skip === false, String(control.skip));

const { settings, server } = injectionContext();

const options = { settings, serverMinor: server.minor, namespace: "validators", source: "corpus" };

describe("manifests of other people", { timeout: 7_200_000 }, async () => {
  const corpusServer = new CorpusServer(control);
  const scratch = await mkdtemp(join(tmpdir(), "corpus-"));
  const reader = new KubectlReader(control, join(scratch, "read"));
  const all = new CorpusCounts();

  before(async () => corpusServer.open());
  after(async () => {
    await corpusServer.close();
    await rm(scratch, { recursive: true });
    console.log(`all: ${all.toString()}`);
  });

  for (const source of await readdir(folder))
    it(`of ${source}`, async () => {
      const counts = new CorpusCounts();
      const into = join(scratch, source);
      const failed = await renderCharts(control, join(folder, source), into);
      counts.add("charts that helm can't render here", failed.length);
      for (const file of await readCorpus(source, join(folder, source), join(into, "rendered")))
        await checkFile(file, { reader, server: corpusServer, options, counts });
      all.merge(counts);
      console.log(`${source}: ${counts.toString()}`);
      assert.deepEqual(counts.problems, []);
    });
});
