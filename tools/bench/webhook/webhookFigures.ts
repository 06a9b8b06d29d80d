import type { Figure } from "../../report/Figure.ts";
import type { Cell, ContenderRound } from "./measureRound.ts";

type Rounds = ReadonlyMap<string, readonly ContenderRound[]>;

const own = "webhook";

const part = "webhook";

function cellName({ connections, size }: Cell): string {
  return `${connections} ${connections === 1 ? "connection" : "connections"}, ${size} KB`;
}

function eachFigures(of: string, rounds: readonly ContenderRound[]): Figure[] {
  const figure = (what: string, unit: string, read: (round: ContenderRound) => number): Figure => ({
    part,
    what,
    of,
    unit,
    values: rounds.map((round) => read(round)),
  });
  return [
    figure("start to ready", "s", ({ ready }) => ready),
    figure("resident memory at rest", "MB", ({ atRest }) => atRest.resident),
    figure("anonymous memory at rest", "MB", ({ atRest }) => atRest.anonymous),
    figure("resident memory after load", "MB", ({ afterLoad }) => afterLoad.resident),
    figure("anonymous memory after load", "MB", ({ afterLoad }) => afterLoad.anonymous),
  ];
}

/** The figures for one number of connections and one size; `index` selects that cell in each round. */
function cellFigures(of: string, rounds: readonly ContenderRound[], index: number): Figure[] {
  const cells = rounds.flatMap(({ cells }) => cells[index] ?? []);
  const figure = (what: string, unit: string, read: (cell: Cell) => number): Figure[] =>
    cells.slice(0, 1).map((first) => ({
      part,
      what: `${what}, ${cellName(first)}`,
      of,
      unit,
      values: cells.map((cell) => read(cell)),
    }));
  return [
    ...figure("calls", "a second", ({ result }) => result.callsPerSecond),
    ...figure("1,000 calls", "s", ({ result }) => 1_000 / result.callsPerSecond),
    ...figure("p50", "ms", ({ result }) => result.p50),
    ...figure("p99", "ms", ({ result }) => result.p99),
    ...figure("p99.9", "ms", ({ result }) => result.p999),
    ...figure("processor a call", "ms", ({ processor }) => processor),
    ...figure("processor of the load generator", "", ({ result }) => result.busy),
  ];
}

/** Each webhook's figures. */
export function webhookFigures(rounds: Rounds): readonly Figure[] {
  const names = [...rounds.keys()];
  const indices = [...(rounds.get(own)?.[0]?.cells.keys() ?? [])];
  const each = (read: (of: string, rounds: readonly ContenderRound[]) => readonly Figure[]): Figure[] =>
    names.flatMap((name) => read(name, rounds.get(name) ?? []));
  return [
    ...each(eachFigures),
    ...indices.flatMap((index) => each((of, own) => cellFigures(of, own, index))),
  ];
}
