import { markdownTable } from "../../../../tools/report/render/markdownTable.ts";

/** One measurement of a comparison. Each cell has one figure for each run. */
export interface Row {
  readonly measured: string;
  readonly agents: string;
  /** Absent if Core alone has nothing to compare. */
  readonly alone?: string;
  /** What the figures with agents must be, and whether they are. Absent if they only inform. */
  readonly bound?: { readonly text: string; readonly held: boolean };
}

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

export function countFailed(outcomes: readonly Outcome[]): number {
  return outcomes.flatMap(({ rows }) => rows).filter(({ bound }) => bound?.held === false).length;
}

export function renderOutcomes(outcomes: readonly Outcome[]): string {
  const lines = outcomes.flatMap(({ rows, scenario }) =>
    rows.map(({ agents, alone = "", bound, measured }, index) => {
      const verdict = bound ? [bound.text, bound.held ? "held" : "FAILED"] : ["", ""];
      return [index === 0 ? scenario : "", measured, agents, alone, ...verdict];
    }),
  );
  return markdownTable([
    ["scenario", "measured", "with agents", "Core alone", "must be", "verdict"],
    ...lines,
  ]);
}
