import type { run } from "node:test";

/**
 * Collects the names of skipped suites; the array is complete once the run ends. Node does not count their tests, even
 * as skipped (Node 26.10).
 */
export function skippedSuites(tests: ReturnType<typeof run>): readonly string[] {
  const names: string[] = [];
  tests.on("test:pass", ({ name, skip, details }) => {
    if (skip !== undefined && details.type === "suite") names.push(name);
  });
  return names;
}
