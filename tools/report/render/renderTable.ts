import { markdownTable } from "./markdownTable.ts";
import type { Figure } from "../Figure.ts";
import { summarize } from "../summarize.ts";
import { digits } from "./digits.ts";

const heads = ["part", "what", "of", "median", "least to most", "samples"];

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
