import type { CoreReport } from "./CoreReport.ts";
import { remember } from "./remember.ts";

/**
 * Groups Cores by the ledgers that they close. A passphrase alone does not tell: two teams may each run a private
 * network with the same one. Cores belong together if their quorum sets lead to a common validator.
 */
export function splitNetworks(reports: readonly CoreReport[]): readonly (readonly CoreReport[])[] {
  return [...Map.groupBy(reports, ({ network }) => network).values()].flatMap(splitByTrust);
}

function splitByTrust(reports: readonly CoreReport[]): readonly (readonly CoreReport[])[] {
  const keysKnownTo = ({ key, sets }: CoreReport): readonly string[] => [key, ...sets.keys()];
  const knowers = new Map<string, CoreReport[]>();
  for (const report of reports)
    for (const key of keysKnownTo(report)) remember(knowers, key, () => []).push(report);
  const firstOf = new Map<CoreReport, CoreReport>();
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
