import { isReady } from "../../webhook/provision/survey/podHealth.ts";
import { isClosing } from "./CoreReport.ts";
import type { CoreState, Survey, Validator } from "./CoreSurvey.ts";
import { answering, describeState, neighborsOf } from "./decideRestart.ts";
import { keysOf } from "../../lib/contract/QuorumSet.ts";
import { isStarting } from "./returning.ts";

export interface ReturnDecision {
  readonly isBack: boolean;
  readonly reason: string;
}

interface ReturnQuestion {
  /** The pod's Core before its restart, if it was seen. */
  readonly before: CoreState | undefined;
  /** A ready pod will do if its Core can't be asked, unless that Core may only be starting. */
  readonly force: boolean;
}

/**
 * Decides whether a new pod is back: its Core is `Synced!`, has closed a ledger since, every Core that counts on it has
 * heard it vote since, and the pod is ready.
 */
export function decideReturn(
  validator: Validator,
  survey: Survey,
  { before, force }: ReturnQuestion,
): ReturnDecision {
  const { core, pod } = validator;
  const staysSilent = before?.state === "unknown" || !isStarting(pod, survey.now);
  if (core.state === "unknown" && force && staysSilent && isReady(pod))
    return { isBack: true, reason: `the pod is ready; ${core.detail}` };
  if (core.state === "standalone")
    return {
      isBack: isReady(pod),
      reason: `${core.detail}, and the pod is ${isReady(pod) ? "ready" : "not ready"}`,
    };
  if (core.state !== "answers" || !isClosing(core.report))
    return { isBack: false, reason: describeState(validator) };
  const { ledger } = core.report;
  const since = survey.heardSince.get(core.report.key) ?? Infinity;
  if (ledger < since - 1) return { isBack: false, reason: `Core must close ledger ${since - 1}` };
  const key = (before?.state === "answers" ? before : core).report.key;
  const listeners = answering(neighborsOf(validator, survey)).filter(
    ({ report }) => isClosing(report) && [...report.sets.values()].some((set) => keysOf(set).includes(key)),
  );
  const deaf = listeners.find(({ report }) => (report.heard.get(key) ?? 0) < since);
  if (deaf) return { isBack: false, reason: `${deaf.name} must hear it vote on ledger ${since}` };
  if (!isReady(pod))
    return { isBack: false, reason: `Core is Synced! at ledger ${ledger}, but the pod is not ready` };
  const heard = listeners.length > 0 ? `, heard by ${listeners.length} of ${listeners.length}` : "";
  return { isBack: true, reason: `Synced! at ledger ${ledger}${heard}` };
}
