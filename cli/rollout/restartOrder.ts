import { isReady } from "../../webhook/provision/survey/podHealth.ts";
import type { Survey, Validator } from "./CoreSurvey.ts";
import { isUp } from "./decideRestart.ts";

/** Pods whose Core is down come first, then those that close no ledgers. Otherwise the order stays. */
export function inRestartOrder(validators: readonly Validator[]): readonly Validator[] {
  const rank = (one: Validator): number => (one.core.state === "down" ? 0 : isUp(one) ? 2 : 1);
  return validators.toSorted((one, other) => rank(one) - rank(other));
}

/**
 * A pod that keeps a StatefulSet from replacing this one. With the policy OrderedReady, it creates a pod only while all
 * pods before it are ready (Kubernetes, "StatefulSets", "Deployment and Scaling Guarantees").
 */
export function findUnreadyPredecessor(target: Validator, { validators }: Survey): Validator | undefined {
  const split = (name: string): readonly [string, number] => [
    name.replace(/\d+$/, ""),
    Number(/\d+$/.exec(name)),
  ];
  const [set, ordinal] = split(target.name);
  return validators.find(
    ({ name, pod }) => split(name)[0] === set && split(name)[1] < ordinal && !isReady(pod),
  );
}
