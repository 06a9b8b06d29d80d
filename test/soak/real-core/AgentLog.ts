import { readFileSync, statSync } from "node:fs";

export interface TimedLine {
  readonly event: string;
  readonly reason?: string;
  /** Milliseconds of performance.now(). */
  readonly at: number;
}

/** The file to which a validator's successive agents write their logs. */
export class AgentLog {
  readonly file: string;
  #read = { bytes: 0, lines: [] as readonly TimedLine[] };

  constructor(file: string) {
    this.file = file;
  }

  /** Lines about one event, logged at or after `since`. */
  about(event: string, since = -Infinity): readonly TimedLine[] {
    const bytes = statSync(this.file, { throwIfNoEntry: false })?.size ?? 0;
    if (bytes !== this.#read.bytes) this.#read = { bytes, lines: parse(readFileSync(this.file, "utf8")) };
    return this.#read.lines.filter((line) => line.event === event && line.at >= since);
  }
}

/** Skips an unfinished line, and what Node itself prints. */
function parse(text: string): readonly TimedLine[] {
  return (text.match(/^\{.*\}(?=\n)/gm) ?? []).map((line) => {
    const { time, ...fields } = JSON.parse(line) as Omit<TimedLine, "at"> & { readonly time: string };
    return { ...fields, at: Date.parse(time) - performance.timeOrigin };
  });
}
