import type { ContainerStatus } from "../cluster/podContainers.ts";
import { pullFailures } from "../cluster/podObstacles.ts";
import { describeCore } from "../status/plainWords.ts";
import type { AgentReport } from "../status/readAgentReport.ts";

/** Why a new agent's container will not come up. `before` is its status at the moment of the change. */
export function findAgentFailure(
  before: ContainerStatus | undefined,
  now: ContainerStatus | undefined,
): string | undefined {
  const { reason = "", message } = now?.state?.waiting ?? {};
  // The old image may have failed, too. A waiting container's status names the image that it waits for.
  const isOldNews = before?.state?.waiting !== undefined && before.image === now?.image;
  if (pullFailures.test(reason) && !isOldNews)
    return `the new image can't be pulled (${[reason, message].filter(Boolean).join(": ")})`;
  const starts = (now?.restartCount ?? 0) - (before?.restartCount ?? 0);
  const hasCrashed = starts > 1 || (starts === 1 && reason === "CrashLoopBackOff");
  if (!hasCrashed || !before?.state?.running) return undefined;
  const { exitCode, message: last } = now?.state?.terminated ?? now?.lastState?.terminated ?? {};
  return `the new agent exits with code ${exitCode ?? "unknown"}${last ? `: ${last.trim().slice(-300)}` : ""}`;
}

const verdicts = ["unknown", "waiting", "able", "healthy"];

function connected({ peers }: AgentReport): number {
  return peers.filter(({ state }) => state === "connected").length;
}

/** How the new agent is less healthy than the old one was; undefined if it is not. */
export function findRegression(old: AgentReport, now: AgentReport): string | undefined {
  if (old.view && !now.view) return "the new agent knows no peers yet";
  if (old.view?.source === "picture" && now.view?.source !== "picture")
    return "the new agent does not see the validators through the API yet";
  if (verdicts.indexOf(now.core.verdict) < verdicts.indexOf(old.core.verdict))
    return `the new agent reports Core as ${describeCore(now.core)}; the old one as ${describeCore(old.core)}`;
  if (now.confirmed !== true && connected(now) < connected(old))
    return `Core is connected to ${connected(now)} listed peers, and was to ${connected(old)}`;
  return undefined;
}
