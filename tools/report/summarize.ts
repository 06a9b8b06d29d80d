/** The nearest-rank quantile (`share` is 0 to 1) of values in ascending order. Throws if there are no values. */
export function quantile(sorted: Float64Array, share: number): number {
  const value = sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)];
  if (value === undefined) throw new Error("nothing was measured");
  return value;
}

export interface Summary {
  readonly count: number;
  readonly least: number;
  readonly median: number;
  readonly p99: number;
  readonly most: number;
}

/** The median is the mean of the two middle values; p99 uses the nearest rank. Throws if there are no values. */
export function summarize(values: readonly number[]): Summary {
  const sorted = values.toSorted((one, other) => one - other);
  const at = (rank: number): number => {
    const value = sorted[Math.min(sorted.length - 1, Math.max(0, rank))];
    if (value === undefined) throw new Error("nothing was measured");
    return value;
  };
  const { length } = sorted;
  return {
    count: length,
    least: at(0),
    median: (at(Math.floor((length - 1) / 2)) + at(Math.floor(length / 2))) / 2,
    p99: at(Math.ceil(0.99 * length) - 1),
    most: at(length - 1),
  };
}
