import { markdownTable } from "./render/markdownTable.ts";
import type { BarGroup } from "./render/drawBars.ts";
import type { PartResult } from "./Results.ts";
import { describeMedian, findMedian, type Median, ratioOf, type Selector } from "./findMedian.ts";

/** The page shows no measurement with fewer samples. */
export const leastSamples = 5;

/** A row or a column. A cell shows the figure that its row and its column select together. */
export interface Line extends Partial<Selector> {
  readonly label: string;
  /** The figure is a count that every run repeats, so one sample is enough. */
  readonly exact?: true;
}

/** A table of the performance page. */
export interface Table {
  /** The head of the first column. */
  readonly corner: string;
  readonly rows: readonly Line[];
  readonly columns: readonly Line[];
  /** Adds a column that divides the first column by the second. In such a table, less must be better in every row. */
  readonly compares?: true;
}

interface Cell extends Median {
  readonly text: string;
}

/** Returns undefined for a figure that is absent or has too few samples. */
function cellOf(result: PartResult, row: Line, column: Line): Cell | undefined {
  const { exact, ...selector } = { what: "", of: "", ...column, ...row };
  const found = findMedian(result, selector);
  if (!found) return undefined;
  if (exact) return { ...found, text: `${found.median.toLocaleString("en-US")} ${found.unit}`.trim() };
  return found.count < leastSamples ? undefined : { ...found, text: describeMedian(found) };
}

/** Names a winner only if the samples of the two do not overlap. */
function compare(own: Cell | undefined, rival: Cell | undefined): string {
  if (!own || !rival) return "";
  const overlap = own.least <= rival.most && rival.least <= own.most;
  const apart = own.median < rival.median ? "better" : "worse";
  return [ratioOf(own, rival), overlap ? "within the spread" : apart].filter(Boolean).join(", ");
}

/** Leaves out the rows that have no figure to show. Returns undefined if no row is left. */
export function renderReportTable(table: Table, result: PartResult): string | undefined {
  const { corner, rows, columns, compares } = table;
  const heads = columns.map(({ label }) => label);
  const body = rows.flatMap((row) => {
    const cells = columns.map((column) => cellOf(result, row, column));
    const texts = cells.map((cell) => cell?.text ?? "");
    return cells.some(Boolean)
      ? [[row.label, ...texts, ...(compares ? [compare(cells[0], cells[1])] : [])]]
      : [];
  });
  if (body.length === 0) return undefined;
  return markdownTable([[corner, ...heads, ...(compares ? [`${heads[0]} ÷ ${heads[1]}`] : [])], ...body]);
}

/** Every row that the table shows, so that a chart can't pick the favorable ones. */
export function barGroups({ rows, columns }: Table, result: PartResult): readonly BarGroup[] {
  return rows.flatMap((row) => {
    const bars = columns.flatMap((column) => {
      const cell = cellOf(result, row, column);
      return cell ? [{ label: column.label, value: cell.median, text: cell.text }] : [];
    });
    return bars.length === 0 ? [] : [{ heading: row.label, bars }];
  });
}
