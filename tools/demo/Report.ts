import { styleText } from "node:util";
import { hasColors } from "../../cli/terminal/colors.ts";
import { eventually } from "../../testkit/time/eventually.ts";

/** One step of the demo: what was done, what changed because of it, and how long that took. */
export interface StepResult {
  readonly step: string;
  readonly passed: boolean;
  /** Milliseconds. */
  readonly took: number;
  /** The changes to show to the user. */
  readonly changed: readonly string[];
}

/** Where a report goes, such as `process.stdout`. */
export interface Screen {
  readonly isTTY?: boolean | undefined;
  /** The width of a terminal. */
  readonly columns?: number | undefined;
  write(text: string): unknown;
}

type Style = Parameters<typeof styleText>[0];

/** Wraps long lines between words and indents continuation lines. */
export function wrap(text: string, columns: number): string {
  const wrapLine = (line: string): string => {
    const indent = /^ */.exec(line)?.[0] ?? "";
    const lines = [indent];
    for (const word of line.trim().split(" ")) {
      const last = lines.at(-1) ?? "";
      const isFirst = last.trim() === "";
      if (isFirst || last.length + 1 + word.length <= columns)
        lines[lines.length - 1] = isFirst ? last + word : `${last} ${word}`;
      else lines.push(`${indent}  ${word}`);
    }
    return lines.join("\n");
  };
  return text
    .split("\n")
    .map((line) => (line.length <= columns ? line : wrapLine(line)))
    .join("\n");
}

function shorten(text: string, columns: number): string {
  return text.length <= columns ? text : `${text.slice(0, columns - 1)}…`;
}

/** Columns that the table needs besides the names of the steps. */
const besides = 18;

/** Prints the demo step by step, with a summary table at the end. */
export class Report {
  readonly results: StepResult[] = [];
  readonly #screen: Screen;
  /** Whether the last line can be overwritten. */
  readonly #live: boolean;
  readonly #colors: boolean;
  #muted = false;

  constructor(screen: Screen, environment: NodeJS.ProcessEnv = {}) {
    const interactive = screen.isTTY === true;
    this.#screen = screen;
    this.#live = interactive && environment["TERM"] !== "dumb";
    this.#colors = hasColors({ interactive, environment });
  }

  say(text: string, style?: Style): void {
    this.#print(wrap(text, this.#columns), style);
  }

  /** A command that is meant to be copied stays on one line. */
  command(text: string): void {
    this.#print(`  ${text}`);
  }

  /** Suppresses further output: an interrupted step needs no report. */
  mute(): void {
    this.#muted = true;
  }

  /** Shows what the demo is waiting for: with elapsed seconds on a terminal, otherwise once, after 5 s. */
  async during<T>(what: string, work: Promise<T>): Promise<T> {
    const start = performance.now();
    const show = (): void => {
      const seconds = Math.round((performance.now() - start) / 1000);
      if (this.#live && !this.#muted)
        this.#screen.write(`\r\u001B[K${shorten(`      … ${what}, ${seconds} s`, this.#columns - 1)}`);
    };
    const ticking = this.#live
      ? setInterval(show, 1000)
      : setTimeout(() => this.say(`      … ${what}`), 5000);
    try {
      return await work;
    } finally {
      clearInterval(ticking);
    }
  }

  /** Like `eventually`, but shows what it is waiting for. */
  async until<T>(
    what: string,
    within: number,
    check: () => Promise<T | undefined | false> | T | undefined | false,
  ): Promise<T> {
    return this.during(`until ${what}`, eventually(what, within, check));
  }

  /** Runs one step. If it throws, the step fails and the demo continues. */
  async step(
    step: string,
    act: (changed: (line: string) => void) => Promise<number | undefined>,
  ): Promise<boolean> {
    this.say(`\n${String(this.results.length + 1).padStart(2)}. ${step}`, "bold");
    const changed: string[] = [];
    const start = performance.now();
    let passed = true;
    let measured: number | undefined;
    try {
      measured = await act((line) => {
        changed.push(line);
        this.say(`      ${line}`);
      });
    } catch (error) {
      passed = false;
      const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : "";
      this.say(`      FAILED: ${error instanceof Error ? error.message : String(error)}${cause}`, "red");
    }
    const took = measured ?? performance.now() - start;
    this.say(
      `    ${passed ? "passed" : "failed"} after ${(took / 1000).toFixed(2)} s`,
      passed ? "green" : "red",
    );
    this.results.push({ step, passed, took, changed });
    return passed;
  }

  /** Returns true if every step passed. */
  summarize(): boolean {
    const names = this.results.map(({ step }, index) => `${String(index + 1).padStart(2)}. ${step}`);
    const width = Math.min(Math.max(...names.map((name) => name.length)), this.#columns - besides);
    this.#print(`\n${"step".padEnd(width)}  result      time`);
    for (const [index, { passed, took }] of this.results.entries()) {
      const name = shorten(names[index] ?? "", width).padEnd(width);
      const seconds = `${(took / 1000).toFixed(2).padStart(6)} s`;
      this.#print(`${name}  ${passed ? "passed" : "FAILED"}  ${seconds}`, passed ? undefined : "red");
    }
    const failed = this.results.filter((result) => !result.passed).length;
    if (failed === 0) this.say(`\nAll ${this.results.length} steps passed.`, "green");
    else this.say(`\n${failed} of ${this.results.length} steps failed.`, "red");
    return failed === 0;
  }

  get #columns(): number {
    return this.#screen.columns ?? Infinity;
  }

  #print(text: string, style?: Style): void {
    if (this.#muted) return;
    const shown = style && this.#colors ? styleText(style, text, { validateStream: false }) : text;
    this.#screen.write(`${this.#live ? "\r\u001B[K" : ""}${shown}\n`);
  }
}
