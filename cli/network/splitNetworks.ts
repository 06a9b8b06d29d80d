import { getOrInsert } from "./getOrInsert.ts";

interface Trusting {
  readonly key: string;
  readonly network: string;
  /** Its keys are the validators that the Core's quorum sets lead to. */
  readonly sets: { keys(): Iterable<string> };
}

/**
 * Groups Cores by the ledgers that they close. A passphrase alone does not tell: two teams may each run a private
 * network with the same one. Cores belong together if their quorum sets lead to a common validator.
 */
export function splitNetworks<T extends Trusting>(reports: readonly T[]): readonly (readonly T[])[] {
  return [...Map.groupBy(reports, ({ network }) => network).values()].flatMap(splitByTrust);
}

function splitByTrust<T extends Trusting>(reports: readonly T[]): readonly (readonly T[])[] {
  const keysKnownTo = ({ key, sets }: T): readonly string[] => [key, ...sets.keys()];
  const knowers = new Map<string, T[]>();
  for (const report of reports)
    for (const key of keysKnownTo(report)) getOrInsert(knowers, key, () => []).push(report);
  const firstOf = new Map<T, T>();
  for (const first of reports) {
    const found = new Set(firstOf.has(first) ? [] : [first]);
    for (const report of found) {
      firstOf.set(report, first);
      for (const key of keysKnownTo(report)) {
        for (const other of knowers.get(key) ?? []) found.add(other);
        knowers.delete(key);
      }
    }
  }
  return [...Map.groupBy(reports, (report) => firstOf.get(report)).values()];
}
