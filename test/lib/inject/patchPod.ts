import { applyPatch } from "rfc6902";
import type { InjectionDecision } from "../../../lib/inject/InjectionDecision.ts";

/** Applies a decision to the pod as the API server would, with a third-party RFC 6902 implementation. */
export function patchPod(pod: unknown, decision: InjectionDecision): unknown {
  const copy = structuredClone(pod);
  if (decision.action !== "inject") return copy;
  const failures = applyPatch(copy, structuredClone([...decision.patch])).filter(
    (failure) => failure !== null,
  );
  if (failures.length > 0) throw new AggregateError(failures, "the patch does not fit the pod");
  return copy;
}
