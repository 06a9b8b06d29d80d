import { type LinkProblem, linkProblems } from "../../../lib/contract/status/statusCodes.ts";

export interface LinkFault {
  readonly problem: LinkProblem;
  /** A sentence. */
  readonly detail: string;
}

/** The maximum length of a cause. It may quote another cluster, and goes into the log, Events and `status`. */
const longestCause = 400;

export function faultOf(problem: LinkProblem, cause = ""): LinkFault {
  const meaning = linkProblems[problem];
  const short = cause.length > longestCause ? `${cause.slice(0, longestCause)}…` : cause;
  const printable = short.replaceAll(/\p{Cc}+/gu, " ");
  return { problem, detail: cause === "" ? meaning : `${meaning}: ${printable}` };
}
