/** Durations of the election, in milliseconds. */
export interface ElectionTiming {
  /** How long a record must stay unchanged before a candidate takes over. */
  readonly leaseDuration: number;
  /** The leader stops if no renewal sent within this time was confirmed. Less than leaseDuration. */
  readonly renewDeadline: number;
  /** From one successful renewal to the next. Less than renewDeadline. */
  readonly renewPeriod: number;
  /** From a failed renewal to the next attempt. */
  readonly retryPeriod: number;
  /** Candidates wait a random part of this time before they try to take a free or expired Lease. */
  readonly jitter: number;
}

/**
 * 15, 10 and 2 s as in client-go (tools/leaderelection). A leader renews every 5 s instead of 2 s, because every
 * candidate receives each renewal. Half a second of jitter keeps a handover under a second.
 */
export const defaultElectionTiming: ElectionTiming = {
  leaseDuration: 15_000,
  renewDeadline: 10_000,
  renewPeriod: 5000,
  retryPeriod: 2000,
  jitter: 500,
};

/** client-go's JitterFactor (tools/leaderelection). */
const retryFactor = 1.2;

/** Throws a RangeError if these durations allow two leaders, or prevent renewals in time. */
export function checkElectionTiming(timing: ElectionTiming): void {
  const { leaseDuration, renewDeadline, renewPeriod, retryPeriod, jitter } = timing;
  if (!(leaseDuration > renewDeadline)) throw new RangeError("leaseDuration must be above renewDeadline");
  if (!(renewDeadline > retryFactor * retryPeriod))
    throw new RangeError(`renewDeadline must be above ${retryFactor} times retryPeriod`);
  if (!(renewDeadline > renewPeriod)) throw new RangeError("renewDeadline must be above renewPeriod");
  if (!(leaseDuration >= 1000 && renewPeriod > 0 && retryPeriod > 0 && jitter >= 0))
    throw new RangeError("durations of the election must be positive, leaseDuration a second or more");
}
