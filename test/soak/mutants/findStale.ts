import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Mutant } from "./mutants.ts";

/** The mutants that no longer fit the source in `root`, each with the reason. */
export function findStale(root: string, mutants: readonly Mutant[]): ReadonlyMap<Mutant, string> {
  const stale = new Map<Mutant, string>();
  for (const mutant of mutants) {
    const { file, find } = mutant;
    const path = join(root, file);
    const count = existsSync(path) ? readFileSync(path, "utf8").split(find).length - 1 : undefined;
    if (count === undefined) stale.set(mutant, `${file} does not exist`);
    else if (count !== 1) stale.set(mutant, `${file} has its text ${count} times, not once`);
  }
  return stale;
}
