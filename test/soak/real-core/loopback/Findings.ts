import { type Row, unfinished } from "../Row.ts";

const maxListed = 3;

function inSeconds(milliseconds: number): string {
  return `${(milliseconds / 1_000).toFixed(1)} s`;
}

/** Collects the rows of one scenario, and says each as it comes. */
export class Findings {
  readonly rows: Row[] = [];
  readonly #say: (line: string) => void;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  /** Records an informational figure. */
  record(measured: string, figure: string | number): void {
    this.#add({ measured, agents: String(figure) });
  }

  /** `undefined` means that the event has not happened. */
  recordTime(measured: string, milliseconds: number | undefined): void {
    this.record(measured, milliseconds === undefined ? "not yet" : inSeconds(milliseconds));
  }

  /** The figure and the bar are in milliseconds. */
  within(measured: string, milliseconds: number, bar: number): void {
    this.holds(measured, milliseconds <= bar, inSeconds(milliseconds), `${bar / 1_000} s at most`);
  }

  equals(measured: string, figure: number, bar: number): void {
    this.holds(measured, figure === bar, String(figure), String(bar));
  }

  holds(measured: string, held: boolean, figure: string, bar: string): void {
    this.#add({ measured, agents: figure, bound: { text: bar, held } });
  }

  /** Checks that `found` is empty, and otherwise lists its first entries. */
  none(measured: string, found: readonly string[]): void {
    const more = found.length > maxListed ? ` and ${found.length - maxListed} more` : "";
    const figure = found.length === 0 ? "none" : `${found.slice(0, maxListed).join("; ")}${more}`;
    this.holds(measured, found.length === 0, figure, "none");
  }

  failed(error: unknown): void {
    this.#add(unfinished(error));
  }

  #add(row: Row): void {
    const { agents, bound, measured } = row;
    this.rows.push(row);
    const verdict = bound?.held === false ? "DOES NOT HOLD: " : "";
    this.#say(`${verdict}${measured}: ${agents}${bound ? ` (${bound.text})` : ""}`);
  }
}
