import { digits } from "./render/digits.ts";
import { type Summary, summarize } from "./summarize.ts";
import type { PartResult } from "./Results.ts";

/** Selects a figure of a part. */
export interface Selector {
  readonly what: string;
  readonly of: string;
  readonly at?: number;
}

export interface Median extends Summary {
  readonly unit: string;
}

/** Returns undefined if the part has no sample of this figure. */
export function findMedian({ figures }: PartResult, { what, of, at }: Selector): Median | undefined {
  const figure = figures.find((one) => one.what === what && one.of === of && one.at === at);
  if (!figure || figure.values.length === 0) return undefined;
  return { ...summarize(figure.values), unit: figure.unit };
}

/** Such as `0.54 s (0.51–0.60)`: the median, and the smallest and largest sample. */
export function describeMedian({ median, least, most, unit }: Median): string {
  return `${`${digits(median)} ${unit}`.trim()} (${digits(least)}–${digits(most)})`;
}

/** One median divided by another, or undefined if either is absent or the divisor is zero. */
export function ratioOf(one: Median | undefined, other: Median | undefined): string | undefined {
  return one && other && other.median > 0 ? digits(one.median / other.median) : undefined;
}
