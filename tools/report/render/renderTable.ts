import { markdownTable } from "../../../test/lab/markdownTable.ts";
import type { Figure } from "../Figure.ts";
import { summarize } from "../summarize.ts";

const heads = ["part", "what", "of", "median", "least to most", "samples"];

/** Three significant digits; values of 100 or more are rounded to an integer. */
export function digits(value: number): string {
  return Math.abs(value) >= 100
    ? Math.round(value).toLocaleString("en-US")
    : String(Number(value.toPrecision(3)));
}

/** All figures as one table in Markdown, columns aligned. */
export function renderTable(figures: readonly Figure[]): string {
  const rows = figures.map(({ part, what, at, of, unit, values }) => {
    const name = [part, at === undefined ? what : `${what}, ${at} validators`, of];
    if (values.length === 0) return [...name, "", "", "0"];
    const { median, least, most, count } = summarize(values);
    return [...name, `${digits(median)} ${unit}`, `${digits(least)} to ${digits(most)}`, String(count)];
  });
  return markdownTable([heads, ...rows]);
}
