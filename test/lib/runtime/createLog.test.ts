import assert from "node:assert/strict";
import { closeSync, openSync, writeSync } from "node:fs";
import { describe, it } from "node:test";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { createLog } from "../../../lib/runtime/createLog.ts";
import { LogOutput } from "../../../lib/runtime/LogOutput.ts";

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("log output", () => {
  it("writes a whole line, in as many parts as necessary", () => {
    let written = "";
    const output = new LogOutput(
      () => undefined,
      (bytes) => {
        written += Buffer.from(bytes.subarray(0, 3)).toString();
        return Math.min(3, bytes.length);
      },
    );
    output.write("one line\n");
    assert.equal(written, "one line\n");
  });

  it("drops lines that can't be written, and reports their number afterwards", async () => {
    let full = true;
    const lost: number[] = [];
    const output = new LogOutput(
      (count) => lost.push(count),
      (bytes) => {
        if (full) throw new Error("ENOSPC");
        return bytes.length;
      },
    );
    output.write("a\n");
    output.write("b\n");
    full = false;
    output.write("c\n");
    await settle();
    output.write("d\n");
    await settle();
    assert.deepEqual(lost, [2]);
  });

  it("survives a full disk", { skip: process.platform !== "linux" }, () => {
    const full = openSync("/dev/full", "w");
    const output = new LogOutput(
      () => undefined,
      (bytes) => writeSync(full, bytes),
    );
    try {
      const log = createLog({ level: "info", base: {} }, output);
      log.info({ event: "agent.started" }, "nobody reads this");
    } finally {
      closeSync(full);
    }
  });
});

/** Logs the error and returns the `err` field of the log line. */
function logged(err: unknown): Readonly<Record<string, unknown>> {
  const lines: string[] = [];
  const log = createLog({ level: "info", base: {} }, { write: (line) => void lines.push(line) });
  log.warn({ event: "discovery.failed", err }, "a sentence");
  const line = JSON.parse(lines[0] ?? "{}") as { err: Readonly<Record<string, unknown>> };
  return line.err;
}

describe("a log's errors", () => {
  it("have no stack and no repeated message if the cause is outside the program", () => {
    const cause = new Error("connect ECONNREFUSED 127.0.0.1:6443", { cause: new Error("no route") });
    const message = `GET /api: ${cause.message}`;
    const error = new ApiError({ status: 0, reason: "ConnectionFailed", message, cause });
    const { type, message: said, status, stack, causes } = logged(error);
    assert.deepEqual([type, said, status, stack], ["ApiError", message, 0, undefined]);
    assert.deepEqual(causes, ["no route"]);
  });

  it("have a stack if the program is at fault", () => {
    const { stack, type } = logged(new TypeError("undefined is not a function"));
    assert.equal(type, "TypeError");
    assert.match(String(stack), /createLog\.test\.ts/);
  });

  it("may be any thrown value", () => {
    assert.equal(logged("a string"), "a string");
  });
});
