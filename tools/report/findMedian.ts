import { digits } from "./render/digits.ts";
import { summarize } from "./summarize.ts";
import type { PartResult } from "./Results.ts";

/** Selects a figure of a part. */
export interface Selector {
  readonly what: string;
  readonly of: string;
  readonly at?: number;
}

export interface Median {
  readonly value: number;
  /** With its unit. */
  readonly text: string;
}

/** Returns undefined if the part has no sample of this figure. */
export function findMedian({ figures }: PartResult, { what, of, at }: Selector): Median | undefined {
  const figure = figures.find((one) => one.what === what && one.of === of && one.at === at);
  if (!figure || figure.values.length === 0) return undefined;
  const value = summarize(figure.values).median;
  return { value, text: withUnit(value, figure.unit) };
}

function withUnit(value: number, unit: string): string {
  const word = { x: "times", "/s": "a second" }[unit] ?? unit;
  return `${digits(value)} ${word}`.trim();
}

/** One median divided by another, or undefined if either is absent or the divisor is zero. */
export function ratioOf(one: Median | undefined, other: Median | undefined): string | undefined {
  return one && other && other.value > 0 ? digits(one.value / other.value) : undefined;
}
