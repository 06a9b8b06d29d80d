import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { it } from "node:test";
import { promisify } from "node:util";
import { loopbackOnly } from "../../../testkit/process/loopbackOnly.ts";

it("an agent beside a fake Core calls loopback addresses only", async () => {
  const probe = new URL("../../../agent/core/askNodeId.ts", import.meta.url);
  // 0.0.0.0 stands for any other address: it stays on this machine even if the test fails.
  const program = `
    const { askNodeId } = await import(${JSON.stringify(probe)});
    for (const address of ["0.0.0.0:1", "127.0.0.1:1"])
      await askNodeId(address, "", AbortSignal.timeout(120_000)).catch((error) => console.log(error.message));`;
  const { stdout } = await promisify(execFile)(process.execPath, [...loopbackOnly, "--eval", program]);
  assert.match(stdout, /not on this machine.*\n.*ECONNREFUSED/);
});
