import { exitCodes } from "../../lib/runtime/exitCodes.ts";
import type { Finding } from "./Finding.ts";

/** The verdict is `well` only if everything could be read. */
export type Verdict = "well" | "wrong" | "unknown";

export function judge(findings: readonly Finding[]): Verdict {
  const severities = new Set(findings.map(({ severity }) => severity));
  if (severities.has("problem") || severities.has("warning")) return "wrong";
  return severities.has("unknown") ? "unknown" : "well";
}

/** The exit code for each verdict. */
export const verdictCodes: Readonly<Record<Verdict, number>> = {
  well: exitCodes.ended,
  wrong: exitCodes.failed,
  unknown: exitCodes.unknown,
};
