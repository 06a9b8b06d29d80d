import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { describe, it } from "node:test";
import { ConfigurationError } from "../../../lib/runtime/ConfigurationError.ts";
import type { Log, LogFields } from "../../../lib/runtime/Log.ts";
import { runProgram } from "../../../lib/runtime/runProgram.ts";

class FakeHost extends EventEmitter {
  readonly exits: number[] = [];

  exit(code: number): void {
    this.exits.push(code);
  }
}

class RecordingLog implements Log {
  readonly lines: { readonly level: string; readonly event: string; readonly message: string }[] = [];

  debug(fields: LogFields, message: string): void {
    this.lines.push({ level: "debug", event: fields.event, message });
  }
  info(fields: LogFields, message: string): void {
    this.lines.push({ level: "info", event: fields.event, message });
  }
  warn(fields: LogFields, message: string): void {
    this.lines.push({ level: "warn", event: fields.event, message });
  }
  error(fields: LogFields, message: string): void {
    this.lines.push({ level: "error", event: fields.event, message });
  }
}

function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
}

describe("a program", () => {
  it("exits with 0 after a signal", async () => {
    const host = new FakeHost();
    const log = new RecordingLog();
    const ended = runProgram(host, { name: "agent", log, run: untilAborted });
    host.emit("SIGTERM");
    await ended;
    assert.deepEqual(host.exits, [0]);
    assert.deepEqual(
      log.lines.map((line) => line.event),
      ["agent.stopping", "agent.stopped"],
    );
  });

  it("exits with 1 at once after a second signal", () => {
    const host = new FakeHost();
    void runProgram(host, {
      name: "agent",
      log: new RecordingLog(),
      run: () => new Promise(() => undefined),
    });
    host.emit("SIGTERM");
    assert.deepEqual(host.exits, []);
    host.emit("SIGINT");
    assert.deepEqual(host.exits, [1]);
  });

  it("reports each configuration error on its own line and exits with 2", async () => {
    const host = new FakeHost();
    const log = new RecordingLog();
    const run = (): Promise<void> => Promise.reject(new ConfigurationError(["one", "two", "three"]));
    await runProgram(host, { name: "webhook", log, run });
    assert.deepEqual(host.exits, [2]);
    assert.deepEqual(
      log.lines.map((line) => line.message),
      ["one", "two", "three"],
    );
  });

  it("exits with 1 and the reason after a failure", async () => {
    const host = new FakeHost();
    const log = new RecordingLog();
    await runProgram(host, { name: "agent", log, run: () => Promise.reject(new Error("the disk is gone")) });
    assert.deepEqual(host.exits, [1]);
    assert.match(log.lines[0]?.message ?? "", /the disk is gone/);
  });
});
