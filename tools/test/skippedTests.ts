import type { run } from "node:test";

/**
 * Collects skipped tests and suites with their reasons; the array is complete once the run ends. Node's summary omits
 * the tests of a skipped suite (Node 26.10).
 */
export function skippedTests(tests: ReturnType<typeof run>): readonly string[] {
  const lines: string[] = [];
  tests.on("test:pass", ({ name, skip }) => {
    if (skip !== undefined) lines.push(typeof skip === "string" ? `${name}: ${skip}` : name);
  });
  return lines;
}
