export interface Sample {
  readonly atSeconds: number;
  /** 0 while Core is down or boots. */
  readonly ledger: number;
}

/** The most seconds without a new ledger. The time before the first and after the last new one counts, too. */
export function findLongestGap(samples: readonly Sample[]): number {
  let [newest] = samples;
  let longest = 0;
  for (const sample of samples) {
    newest ??= sample;
    longest = Math.max(longest, sample.atSeconds - newest.atSeconds);
    if (sample.ledger > newest.ledger) newest = sample;
  }
  return longest;
}
