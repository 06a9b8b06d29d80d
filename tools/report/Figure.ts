/** Repeated measurements of one quantity for one program. */
export interface Figure {
  readonly part: string;
  readonly what: string;
  /** The measured program: `agent`, or a peer's name. */
  readonly of: string;
  /** The number of validators, if the figure is part of a series. */
  readonly at?: number;
  readonly unit: string;
  /** In the order measured. */
  readonly values: readonly number[];
}
