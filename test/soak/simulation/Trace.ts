import { createHash } from "node:crypto";
import type { Log, LogFields } from "../../../lib/runtime/Log.ts";

/** Lines that a shortened trace keeps from the end. Up to twice as many earlier key lines precede them. */
const shownLines = 60;

/** The events of a simulated world, one per line. The same seed gives the same lines. */
export class Trace {
  readonly lines: string[] = [];
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  add(who: string, what: string): void {
    this.lines.push(`${(this.#now() / 1000).toFixed(3).padStart(8)} ${who}: ${what}`);
  }

  /** SHA-256 of all lines, in hex. */
  digest(): string {
    return createHash("sha256").update(this.lines.join("\n")).digest("hex");
  }

  /** The key lines: world events, violations, writes, and the end of the trace. */
  shortened(): readonly string[] {
    const last = this.lines.slice(-shownLines);
    const before = this.lines.slice(0, -shownLines);
    const keyLines = before.filter((line) => / (world|violation): | wrote /.test(line));
    const dropped = before.length - keyLines.length;
    const gap = dropped > 0 ? [`   … ${dropped} more lines`] : [];
    return [...keyLines.slice(-2 * shownLines), ...gap, ...last];
  }
}

/** Writes one process's log to the trace, without debug lines. */
export class TraceLog implements Log {
  readonly #trace: Trace;
  readonly #who: string;
  readonly #onLine: (fields: LogFields) => void;

  constructor(trace: Trace, who: string, onLine: (fields: LogFields) => void) {
    this.#trace = trace;
    this.#who = who;
    this.#onLine = onLine;
  }

  debug(): void {
    // Too much to keep for thousands of worlds.
  }

  info(fields: LogFields, message: string): void {
    const { added = [], removed = [] } = fields as { added?: readonly string[]; removed?: readonly string[] };
    const changes = [...added.map((name) => ` +${name}`), ...removed.map((name) => ` -${name}`)].join("");
    this.#trace.add(this.#who, `${fields.event} ${message}${changes}`);
    this.#onLine(fields);
  }

  warn(fields: LogFields, message: string): void {
    this.#trace.add(this.#who, `${fields.event} warns: ${message}`);
    this.#onLine(fields);
  }

  error(fields: LogFields, message: string): void {
    this.#trace.add(this.#who, `${fields.event} fails: ${message}`);
    this.#onLine(fields);
  }
}
