import { markdownTable } from "../../../tools/report/render/markdownTable.ts";

/** One measurement or check of a scenario: a row of the table. */
export interface Finding {
  readonly scenario: string;
  readonly measured: string;
  readonly figure: string;
  /** The requirement for the figure; empty if the figure is only informational. */
  readonly bar: string;
  readonly held: boolean;
}

const maxListed = 3;

function inSeconds(milliseconds: number): string {
  return `${(milliseconds / 1_000).toFixed(1)} s`;
}

/** The findings of one scenario. */
export class Findings {
  readonly all: Finding[] = [];
  readonly #scenario: string;
  readonly #say: (line: string) => void;

  constructor(scenario: string, say: (line: string) => void) {
    this.#scenario = scenario;
    this.#say = say;
  }

  /** Records an informational figure. */
  record(measured: string, figure: string | number): void {
    this.#add(measured, String(figure), "", true);
  }

  /** `undefined` means that the event has not happened. */
  recordTime(measured: string, milliseconds: number | undefined): void {
    this.record(measured, milliseconds === undefined ? "not yet" : inSeconds(milliseconds));
  }

  /** The figure and the bar are in milliseconds. */
  within(measured: string, milliseconds: number, bar: number): void {
    this.#add(measured, inSeconds(milliseconds), `${bar / 1_000} s at most`, milliseconds <= bar);
  }

  equals(measured: string, figure: number, bar: number): void {
    this.#add(measured, String(figure), String(bar), figure === bar);
  }

  holds(measured: string, held: boolean, figure: string, bar: string): void {
    this.#add(measured, figure, bar, held);
  }

  /** Checks that `found` is empty, and otherwise lists its first entries. */
  none(measured: string, found: readonly string[]): void {
    const more = found.length > maxListed ? ` and ${found.length - maxListed} more` : "";
    const figure = found.length === 0 ? "none" : `${found.slice(0, maxListed).join("; ")}${more}`;
    this.#add(measured, figure, "none", found.length === 0);
  }

  failed(error: unknown): void {
    const text = error instanceof Error ? error.message : String(error);
    this.#add("played to its end", text.replaceAll(/\s+/g, " "), "yes", false);
  }

  #add(measured: string, figure: string, bar: string, held: boolean): void {
    this.all.push({ scenario: this.#scenario, measured, figure, bar, held });
    this.#say(`${held ? "" : "DOES NOT HOLD: "}${measured}: ${figure}${bar === "" ? "" : ` (${bar})`}`);
  }
}

const header = ["scenario", "measured", "figure", "must be", "verdict"];

function verdictOf({ bar, held }: Finding): string {
  if (!held) return "FAILED";
  return bar === "" ? "" : "held";
}

/** The findings as a table that reads well on a terminal and in a page of the documentation. */
export function renderTable(findings: readonly Finding[]): string {
  const rows = findings.map((finding, index) => [
    finding.scenario === findings[index - 1]?.scenario ? "" : finding.scenario,
    finding.measured,
    finding.figure.replaceAll("|", "/"),
    finding.bar,
    verdictOf(finding),
  ]);
  return markdownTable([header, ...rows]);
}
