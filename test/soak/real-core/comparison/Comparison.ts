import type { Row } from "./Row.ts";
import type { World } from "./World.ts";

/**
 * Plays one side of a comparison in a new world for each run, and resolves with the results in the order of runs.
 * `weight` says for how many ordinary worlds the start of one of these counts: the next world waits that much longer.
 */
export type Repeat = <Result>(
  side: string,
  play: (world: World) => Promise<Result>,
  weight?: number,
) => Promise<readonly Result[]>;

/** A scenario that is played with agents and with Core alone at the same time. */
export interface Comparison {
  /** For `--only`. */
  readonly name: string;
  readonly title: string;
  readonly play: (repeat: Repeat) => Promise<readonly Row[]>;
}
