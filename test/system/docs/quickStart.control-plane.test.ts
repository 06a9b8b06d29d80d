import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { RealPlane } from "../../../testkit/cluster/planes.ts";
import { LocalCluster } from "../../../testkit/cluster/LocalCluster.ts";
import { FakeCores } from "../../../testkit/core/LocalCore.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { readCommandBlocks } from "./readCommandBlocks.ts";
import { runCommands } from "./runCommands.ts";

const plane = await useControlPlane(import.meta.url, { alone: true });

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const page = "docs/quick-start.md";

const blocks = readCommandBlocks(page, await readFile(folder(`../../../${page}`), "utf8"));

/** The blocks between installing the chart and cleaning up, except those that need nodes. */
const steps = blocks
  .slice(
    blocks.findIndex(({ commands }) => commands.includes("namespace.yaml")),
    blocks.findIndex(({ commands }) => commands.includes("delete -f")),
  )
  .filter(({ needs }) => needs === undefined || needs === "agents");

describe("the quick start, with the real webhook and real agents", { skip: plane.skip }, () => {
  let directory: string;
  let cluster: LocalCluster;

  before(async () => {
    if (plane.skip) return;
    directory = await mkdtemp(join(tmpdir(), "quick-start-"));
    cluster = await LocalCluster.open({
      plane: new RealPlane(plane),
      cores: new FakeCores("stellar-peer-discovery trial"),
      workloadKind: "StatefulSet",
      namespace: "stellar",
      dist: folder("../../../dist"),
      directory,
    });
  });

  after(async () => {
    await cluster?.close();
    await cluster?.plane.close();
    if (!plane.skip) await rm(directory, { recursive: true, force: true });
  });

  it("has all that a reader does between installing and cleaning up", () => {
    assert.equal(steps.length, 6);
    assert.equal(steps.filter(({ needs }) => needs === "agents").length, 3);
  });

  it("works from top to bottom", async (context) => {
    for (const { commands, line, sees } of steps)
      await context.test(`line ${line}: ${commands.split("\n")[0]}`, async () => {
        const lines = commands.trim().split("\n");
        // Run `apply` commands once. Retry the others until they print the documented output.
        const [acting, reading] = [
          lines.filter((each) => / apply /.test(each)),
          lines.filter((each) => !/ apply /.test(each)),
        ];
        if (acting.length > 0) await runCommands(plane, acting.join("\n"));
        // The controller manager normally does this.
        if (commands.includes("namespace.yaml"))
          await runCommands(plane, "kubectl -n stellar create serviceaccount default");
        await eventually(`it prints ${sees.join(", ")}`, 60_000, async () => {
          const printed = reading.length > 0 ? await runCommands(plane, reading.join("\n")) : "";
          return sees.every((word) => printed.includes(word));
        });
      });

    await context.test("ends with each Core connected to all others", async () => {
      const pods = ["alpha-0", "beta-0", "gamma-0", "delta-0"];
      await eventually("each Core is connected to all others", 60_000, () => cluster.meshed(pods));
    });
  });
});
