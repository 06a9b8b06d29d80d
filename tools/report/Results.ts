import { readFile } from "node:fs/promises";
import type { Figure } from "./Figure.ts";

/** The latest complete run of one part. */
export interface PartResult {
  /** ISO 8601. */
  readonly began: string;
  readonly ended: string;
  /** Of the product. */
  readonly version: string;
  /** The sizes that the tables name. The file holds all of the run's settings. */
  readonly settings: {
    readonly rounds: number;
    readonly validators: number;
    readonly restSeconds: number;
  };
  readonly machine: {
    readonly node: string;
    readonly platform: string;
    readonly processors: number;
    readonly model: string;
  };
  readonly figures: readonly Figure[];
}

/** By the name of the part. */
export type Results = Readonly<Record<string, PartResult>>;

export const resultsPath = "tools/bench/results.json";

/** A file that does not exist holds no results. */
export async function readResults(path: string): Promise<Results> {
  try {
    return JSON.parse(await readFile(path, "utf8")) as Results;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return {};
    throw new Error(`${path} can't be read; restore or delete it`, { cause: error });
  }
}
