import { markdownTable } from "../../../tools/report/render/markdownTable.ts";

/** One measurement or check of a scenario. In a comparison, each cell has one figure for each run. */
export interface Row {
  readonly measured: string;
  readonly agents: string;
  /** Absent if Core alone has nothing to compare. */
  readonly alone?: string;
  /** What the figures with agents must be, and whether they are. Absent if they only inform. */
  readonly bound?: { readonly text: string; readonly held: boolean };
}

/** Every row of a comparison has a bound. */
export type BoundedRow = Row & Required<Pick<Row, "bound">>;

export interface Outcome {
  readonly scenario: string;
  readonly rows: readonly Row[];
}

/** Times in seconds. Infinity stands for what did not happen within `limit` seconds. */
export function inSeconds(times: readonly number[], limit?: number): string {
  return `${times.map((time) => (time === Infinity ? `over ${limit}` : time.toFixed(1))).join(", ")} s`;
}

export function atMost(figures: readonly number[], most: number, unit = ""): NonNullable<Row["bound"]> {
  return { text: `at most ${most}${unit}`, held: figures.every((figure) => figure <= most) };
}

export function atLeast(figures: readonly number[], least: number): NonNullable<Row["bound"]> {
  return { text: `at least ${least}`, held: figures.every((figure) => figure >= least) };
}

/** Whether each run with agents stands in this relation to the same run of Core alone. */
export function inEachRun(
  agents: readonly number[],
  alone: readonly number[],
  holds: (agents: number, alone: number) => boolean,
): boolean {
  return agents.every((figure, run) => Number.isFinite(figure) && holds(figure, alone[run] ?? Number.NaN));
}

/** An error's message on one line. */
export function messageOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).replaceAll(/\s+/g, " ");
}

/** The row of a scenario that ended with an error. */
export function unfinished(error: unknown): Row {
  return { measured: "played to its end", agents: messageOf(error), bound: { text: "yes", held: false } };
}

export function countFailed(outcomes: readonly Outcome[]): number {
  return outcomes.flatMap(({ rows }) => rows).filter(({ bound }) => bound?.held === false).length;
}

/** A table that reads well on a terminal and in a page of the documentation. */
export function renderOutcomes(outcomes: readonly Outcome[]): string {
  const compares = outcomes.some(({ rows }) => rows.some(({ alone }) => alone !== undefined));
  const lines = outcomes.flatMap(({ rows, scenario }) =>
    rows.map(({ agents, alone = "", bound, measured }, index) => {
      const figures = (compares ? [agents, alone] : [agents]).map((figure) => figure.replaceAll("|", "/"));
      const verdict = bound ? [bound.text, bound.held ? "held" : "FAILED"] : ["", ""];
      return [index === 0 ? scenario : "", measured, ...figures, ...verdict];
    }),
  );
  const figures = compares ? ["with agents", "Core alone"] : ["figure"];
  return markdownTable([["scenario", "measured", ...figures, "must be", "verdict"], ...lines]);
}
