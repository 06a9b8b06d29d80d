import type { EventRecorder } from "../../lib/kube/EventRecorder.ts";
import type { Log } from "../../lib/runtime/Log.ts";
import type { InjectionDecision } from "../../lib/inject/InjectionDecision.ts";
import type { AdmissionRequest } from "./admissionReview.ts";

/** Characters; an Event's note holds 1,024 bytes. */
export const maxDetail = 1_000;

/** The maximum length of an object's name. The API server has not validated the name in a review yet. */
const longestName = 253;

/**
 * Writes an Event about a pod that is refused or gets a warning. Only the client that creates the pod sees a warning,
 * and for a StatefulSet's pod that is a controller. Does nothing for a dry run. The pod may never exist.
 */
export function recordDecision(
  events: Pick<EventRecorder, "record">,
  { namespace, object, dryRun }: AdmissionRequest,
  decision: InjectionDecision,
): void {
  if (dryRun) return;
  if (decision.warnings.length === 0 && decision.action !== "reject") return;
  const { name, generateName } =
    (object as { metadata?: { name?: string; generateName?: string } } | null)?.metadata ?? {};
  const regarding = {
    apiVersion: "v1",
    kind: "Pod",
    namespace,
    name: (name ?? `${generateName ?? ""}unnamed`).slice(0, longestName),
  };
  const event = { regarding, type: "Warning", action: "Inject" } as const;
  if (decision.action === "inject" || decision.reason === "already-injected")
    events.record({
      ...event,
      reason: "InjectionWarning",
      note: decision.warnings.join("; ").slice(0, maxDetail),
    });
  else if (decision.action === "reject")
    events.record({ ...event, reason: "PodRejected", note: decision.detail });
  else events.record({ ...event, reason: "AgentNotInjected", note: decision.detail });
}

function podName(object: unknown): string {
  const metadata = (object as { metadata?: { name?: unknown; generateName?: unknown } } | null | undefined)
    ?.metadata;
  if (typeof metadata?.name === "string") return metadata.name.slice(0, longestName);
  return typeof metadata?.generateName === "string" ? `${metadata.generateName.slice(0, longestName)}*` : "";
}

/** Logs each decision; at debug level if the API server reinvokes the webhook for a pod that has its agent. */
export function logDecision(log: Log, request: AdmissionRequest, decision: InjectionDecision): void {
  const name = podName(request.object);
  const about = {
    target: `${request.namespace}/${name}`,
    uid: request.uid,
    ...(request.dryRun ? { dryRun: true } : {}),
    ...(decision.warnings.length > 0 ? { warnings: decision.warnings } : {}),
  };
  if (decision.action === "inject") {
    log.info({ event: "pod.injected", ...about, mode: decision.mode }, `${about.target} gets a peer agent`);
    return;
  }
  const { action, reason, detail } = decision;
  const event = action === "reject" ? "pod.rejected" : "pod.skipped";
  const line = { event, ...about, reason } as const;
  const sentence = `${about.target} gets no peer agent: ${detail}`;
  if (reason === "already-injected") log.debug(line, sentence);
  else if (decision.warnings.length > 0 || action === "reject") log.warn(line, sentence);
  else log.info(line, sentence);
}
