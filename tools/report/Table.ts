import { markdownTable } from "../../test/lab/markdownTable.ts";
import type { BarGroup } from "./render/drawBars.ts";
import type { PartResult } from "./Results.ts";
import { findMedian, type Median, ratioOf, type Selector } from "./findMedian.ts";

/** A row or a column. A cell shows the figure that its row and its column select together. */
export interface Line extends Partial<Selector> {
  readonly label: string;
  /** Of a row: the chart draws it under this heading. */
  readonly chart?: string;
}

/** A table of the performance page. */
export interface Table {
  /** The head of the first column. */
  readonly corner: string;
  readonly rows: readonly Line[];
  readonly columns: readonly Line[];
  /** Divides the first column by each of the others. */
  readonly compares?: boolean;
}

function cellOf(result: PartResult, row: Line, column: Line): Median | undefined {
  return findMedian(result, { what: "", of: "", ...column, ...row });
}

/** A comparison shows the ratio first, and the other's own figure in parentheses. Leaves out rows without a figure. */
export function renderReportTable({ corner, rows, columns, compares }: Table, result: PartResult): string {
  const heads = columns.map(({ label }, index) => (compares && index > 0 ? `÷ ${label}` : label));
  const body = rows.flatMap((row) => {
    const medians = columns.map((column) => cellOf(result, row, column));
    const cells = medians.map((median, index) => {
      if (!median || !compares || index === 0) return median?.text ?? "";
      const ratio = ratioOf(medians[0], median);
      return ratio === undefined ? `(${median.text})` : `**${ratio}** (${median.text})`;
    });
    return medians.some(Boolean) ? [[row.label, ...cells]] : [];
  });
  return markdownTable([[corner, ...heads], ...body]);
}

/** The rows that have a heading for the chart. */
export function barGroups({ rows, columns }: Table, result: PartResult): readonly BarGroup[] {
  return rows.flatMap((row) => {
    const bars = columns.flatMap((column) => {
      const median = cellOf(result, row, column);
      return median ? [{ label: column.label, ...median }] : [];
    });
    return row.chart === undefined ? [] : [{ heading: row.chart, bars }];
  });
}
