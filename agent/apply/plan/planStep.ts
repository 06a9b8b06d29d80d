import type { PeerRefusal } from "../../../lib/contract/status/AgentStatus.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { ReadonlyHistory } from "../history/CoreHistory.ts";
import { isRefused, isWanted } from "../identify/PeerTarget.ts";
import { isBlocked, staleConnectionOf } from "../identify/StaleConnections.ts";
import type { Snapshot } from "../Snapshot.ts";
import { decideStep, type Step } from "./decideStep.ts";
import { nextDialAddress } from "./nextDialAddress.ts";
import { type DropStep, planDrop } from "../slots/planDrop.ts";

/** What one reconcile does to Core. */
export interface Plan {
  readonly step: Step | DropStep;
  /** The peerString of the refused peer that the step dials. Core's count of refusals is read before such a dial. */
  readonly measured?: string | undefined;
  /** Why Core is not connected to peers that answer, by peerString. Absent while the agent must not touch Core. */
  readonly refusals?: ReadonlyMap<string, PeerRefusal>;
  /** True if no dial or reload is left to do, now or later. */
  readonly isSettled: boolean;
}

type PlanSettings = Pick<AgentSettings, "dropPeers" | "pod" | "reload">;

const handsOff: Plan = { step: { do: "nothing", dueIn: Infinity }, isSettled: false };

/** The next dial or config-reload. */
function planRegular(
  { at: now, peering, stale, targets }: Snapshot,
  { attempts, tenantDials }: ReadonlyHistory,
  settings: PlanSettings,
): { readonly step: Step; readonly isSettled: boolean } {
  const wanted = targets.filter(isWanted);
  const missing = wanted
    .filter(({ connection }) => !connection)
    .filter(({ peer }) => !isBlocked(peer, stale))
    .flatMap((target) => nextDialAddress(target, attempts, stale) ?? []);
  const step = decideStep({
    setting: settings.reload,
    verdict: peering.health.verdict,
    planned: wanted.length,
    missing,
    mounted: peering.mounted,
    attempts,
    former: tenantDials.former,
    now,
  });
  return { step, isSettled: missing.length === 0 && step.do === "nothing" && step.dueIn === Infinity };
}

/** It takes two dials to explain a refusal. These don't wait for the backoff. */
function planMeasurement(
  { stale, targets }: Snapshot,
  { attempts, nextSampleAt, refusals }: ReadonlyHistory,
  settings: PlanSettings,
  now: number,
): Step | undefined {
  if (settings.reload === "off" || now < nextSampleAt) return undefined;
  const target = targets
    .filter(isRefused)
    .find(
      ({ answer, connection, peer: { peerString } }) =>
        !connection &&
        !stale.some((each) => each.connection.address === answer?.address) &&
        !staleConnectionOf(peerString, stale) &&
        (refusals.get(peerString)?.needsSecondDial ?? true),
    );
  const peer = target && nextDialAddress(target, attempts, stale);
  return peer && { do: "dial", peer };
}

/**
 * Plans at most one step, and changes nothing. A drop that is due comes first, then a dial or a config-reload, then a
 * dial that explains a refusal.
 */
export function planStep(
  snapshot: Snapshot,
  history: ReadonlyHistory,
  settings: PlanSettings,
  clock: Pick<Clock, "monotonic" | "now">,
): Plan {
  if (snapshot.peering.obstacle) return handsOff;
  const now = clock.monotonic();
  const { step: regular, isSettled } = planRegular(snapshot, history, settings);
  const { drop, dueIn, refusals } = planDrop({ snapshot, history, settings, now, wallTime: clock.now() });
  if (drop) return { step: drop, refusals, isSettled };
  const step =
    regular.do === "nothing" ? (planMeasurement(snapshot, history, settings, now) ?? regular) : regular;
  if (step.do === "nothing")
    return { step: { ...step, dueIn: Math.min(step.dueIn, dueIn) }, refusals, isSettled };
  const dialed = step.do === "dial" ? step.peer.peerString : undefined;
  const measured = snapshot.targets.find((target) => isRefused(target) && target.answer?.address === dialed);
  return { step, measured: measured?.peer.peerString, refusals, isSettled };
}
