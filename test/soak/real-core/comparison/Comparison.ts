import type { BoundedRow } from "../Row.ts";
import type { RoutedNetwork } from "./RoutedNetwork.ts";

/**
 * Plays one side of a comparison in a new network for each run, and resolves with the results in the order of runs.
 * `weight` says for how many ordinary networks the start of one of these counts: the next network waits that much
 * longer.
 */
export type Repeat = <Result>(
  side: string,
  play: (network: RoutedNetwork) => Promise<Result>,
  weight?: number,
) => Promise<readonly Result[]>;

/** How much later than Core alone a Core with an agent may be. */
export const laterSeconds = 10;

/** A scenario that is played with agents and with Core alone at the same time. */
export interface Comparison {
  /** For `--only`. */
  readonly name: string;
  readonly title: string;
  readonly play: (repeat: Repeat) => Promise<readonly BoundedRow[]>;
}
