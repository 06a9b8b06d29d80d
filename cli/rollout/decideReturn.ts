import { isReady } from "../../webhook/provision/survey/podHealth.ts";
import { isClosing } from "./CoreReport.ts";
import type { Survey, Validator } from "./CoreSurvey.ts";
import { answering, describeState, neighborsOf } from "./decideRestart.ts";
import { keysOf } from "./QuorumSet.ts";

export interface ReturnDecision {
  readonly isBack: boolean;
  readonly reason: string;
}

interface ReturnQuestion {
  /** The public key of the pod before its restart, if its Core answered. */
  readonly key: string | undefined;
  /** A ready pod will do if its Core can't be asked. */
  readonly force: boolean;
}

/**
 * Decides whether the Core of a new pod is back: it is `Synced!`, has closed a ledger since, and every Core that counts
 * on it has heard it vote since.
 */
export function decideReturn(validator: Validator, survey: Survey, question: ReturnQuestion): ReturnDecision {
  const { core, pod } = validator;
  if (core.state === "unknown" && question.force && isReady(pod))
    return { isBack: true, reason: `the pod is ready; ${core.detail}` };
  if (core.state !== "answers" || !isClosing(core.report))
    return { isBack: false, reason: describeState(validator) };
  const { ledger, network } = core.report;
  const since = survey.heardSince.get(network) ?? Infinity;
  if (ledger < since - 1) return { isBack: false, reason: `Core must close ledger ${since - 1}` };
  const key = question.key ?? core.report.key;
  const listeners = answering(neighborsOf(validator, survey)).filter(
    ({ report }) => isClosing(report) && [...report.sets.values()].some((set) => keysOf(set).includes(key)),
  );
  const deaf = listeners.find(({ report }) => (report.heard.get(key) ?? 0) < since);
  if (deaf) return { isBack: false, reason: `${deaf.name} must hear it vote on ledger ${since}` };
  const heard = listeners.length > 0 ? `, heard by ${listeners.length} of ${listeners.length}` : "";
  return { isBack: true, reason: `Synced! at ledger ${ledger}${heard}` };
}
