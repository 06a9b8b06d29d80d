import type { RealCore } from "../../../../testkit/core/real/RealCore.ts";
import type { BoundedRow } from "../Row.ts";

type Answers = Readonly<Record<string, string>>;

/** A Core without an archive or a quorum logs these in its first seconds, whether it is asked or not. */
const ownWarnings = /stellar-history\.json|Failed to obtain archive information|No quorums found/;

/** Resolves with a function that finds the first warning or error that the Cores have logged since. */
export async function watchComplaints(
  cores: readonly RealCore[],
): Promise<() => Promise<string | undefined>> {
  const read = async (): Promise<readonly string[]> =>
    (await Promise.all(cores.map((core) => core.logged(/ (WARNING|ERROR|FATAL)\]/)))).flat();
  const before = new Set(await read());
  return async () => (await read()).find((line) => !before.has(line) && !ownWarnings.test(line));
}

/** One row for each question, which holds if every run gave the expected answer. */
export function describeAnswers(expected: Answers, runs: readonly Answers[]): readonly BoundedRow[] {
  return Object.entries(expected).map(([measured, text]) => {
    const found = runs.map((run) => run[measured]);
    const held = found.every((answer) => answer === text);
    return { measured, agents: [...new Set(found)].join(", "), bound: { text, held } };
  });
}
