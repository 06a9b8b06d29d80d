import assert from "node:assert/strict";
import { join } from "node:path";
import { it } from "node:test";
import { parseAllDocuments } from "yaml";
import { runCommandLine } from "../../../cli/runCommandLine.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";
import { RecordedTerminal } from "../../../testkit/programs/RecordedTerminal.ts";
import { releasedBuild, releases } from "./releases.ts";

const original = join(import.meta.dirname, "../../../examples/sdf-chart.yaml");

/** The data and the comments of the output. Values that stay keep their quotes, of which the first release wrote fewer. */
async function inject(file: string, input = "") {
  const terminal = new RecordedTerminal(input);
  const code = await runCommandLine(["inject", "--strict", "-f", file, "--image=agent:new"], terminal);
  assert.equal(code, 0, terminal.remarks);
  const data = parseAllDocuments(terminal.output, { version: "1.1" }).map((one): unknown => one.toJS());
  return { data, comments: terminal.output.match(/#.*/g) };
}

for (const { commit } of releases)
  it(`injecting the output of ${commit} gives what injecting the original gives`, async () => {
    const { dist } = await releasedBuild(commit);
    const released = [process.execPath, join(dist, "cli.js"), "inject", "-f", original, "--image=agent:old"];
    for (const mode of ["container", "native"]) {
      const old = await runCommand([...released, `--set=SIDECAR_MODE=${mode}`]);
      assert.match(old, /agent:old/);
      assert.deepEqual(await inject("-", old), await inject(original));
    }
  });
