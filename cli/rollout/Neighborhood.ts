import { Memo } from "../../lib/memo/Memo.ts";
import { mayShareNetwork, mayVote } from "../../webhook/provision/survey/podHealth.ts";
import { CoreNetwork } from "../network/CoreNetwork.ts";
import { type CoreReport, isClosing } from "../network/CoreReport.ts";
import type { Survey, Validator } from "./CoreSurvey.ts";

function haveOneController(one: Validator, other: Validator): boolean {
  const [first, second] = [one, other].map(
    ({ pod }) => pod.metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid,
  );
  return first !== undefined && first === second;
}

/** By passphrase if both Cores answer, or else by label. */
function mayBeOnOneNetwork(one: Validator, other: Validator): boolean {
  if (one.core.state === "answers" && other.core.state === "answers")
    return one.core.report.network === other.core.report.network;
  return mayShareNetwork(one.pod, other.pod);
}

/**
 * Which pods of a survey matter to each other. A pod that no quorum set around a validator names, such as a Horizon's
 * or another team's, does not matter to it. In doubt, a pod matters.
 */
export class Neighborhood {
  readonly #validators: readonly Validator[];
  readonly #closing: readonly Validator[];
  readonly #absent: readonly Validator[];
  readonly #networks = new Memo<CoreNetwork>();
  /** For each Core, the keys that it follows and that no Core here answered with. */
  readonly #unclaimed = new Memo<readonly string[]>();
  /** By the pod's name. */
  #keysSeen: ReadonlyMap<string | undefined, readonly string[]> | undefined;

  constructor(validators: readonly Validator[]) {
    const isUp = ({ core }: Validator): boolean => core.state === "answers" && isClosing(core.report);
    this.#validators = validators;
    this.#closing = validators.filter(isUp);
    this.#absent = validators.filter((one) => !isUp(one) && one.core.state !== "standalone");
  }

  /** True if it was made from this list or a copy. */
  isOf(validators: readonly Validator[]): boolean {
    const own = this.#validators;
    return (
      own === validators ||
      (own.length === validators.length && own.every((one, at) => one === validators[at]))
    );
  }

  /** The Cores that answer with the same passphrase. */
  networkOf({ network }: CoreReport): CoreNetwork {
    return this.#networks.get(network, [], () => {
      const cores = this.#validators.flatMap(({ core, name }) =>
        core.state === "answers" && core.report.network === network ? [{ name, report: core.report }] : [],
      );
      return new CoreNetwork(cores);
    });
  }

  /** The other pods that close the ledgers which the target closes, or should. */
  closingBeside(target: Validator): readonly Validator[] {
    const others = this.#closing.filter((other) => other !== target && mayBeOnOneNetwork(target, other));
    const own = this.#reportWithSet(target);
    if (!own) return others;
    const { trust } = this.networkOf(own);
    const followed = [...trust.followedBy(own)];
    return others.filter(
      ({ core }) =>
        core.state === "answers" && followed.some((key) => trust.followedBy(core.report).has(key)),
    );
  }

  /** The other pods that close no ledgers, and may be in a quorum with the target or are its replicas. */
  absentBeside(target: Validator, survey: Survey): readonly Validator[] {
    const others = this.#absent.filter((other) => other !== target && mayBeOnOneNetwork(target, other));
    const own = this.#reportWithSet(target);
    if (!own || others.length === 0) return others;
    const { trust } = this.networkOf(own);
    const circle = trust.followersOf(own.key).filter((core) => core === own || !trust.isWatcher(core.key));
    return others.filter((other) => {
      const { core } = other;
      if (haveOneController(target, other)) return true;
      if (core.state !== "answers") return this.#mayBeNamed(other, own, circle, survey);
      return circle.some((one) => one !== core.report && trust.followedBy(one).has(core.report.key));
    });
  }

  #reportWithSet({ core }: Validator): CoreReport | undefined {
    return core.state === "answers" && core.report.sets.has(core.report.key) ? core.report : undefined;
  }

  /** Whether a pod whose Core does not answer may have a key that one of the Cores in `circle` follows. */
  #mayBeNamed(
    { core, name, pod }: Validator,
    own: CoreReport,
    circle: readonly CoreReport[],
    survey: Survey,
  ): boolean {
    const network = this.networkOf(own);
    const unclaimed = circle.flatMap((one) =>
      this.#unclaimed.get(one, [], () =>
        [...network.trust.followedBy(one)].filter((key) => network.nameOf(key) === undefined),
      ),
    );
    if (unclaimed.length === 0) return false;
    this.#keysSeen ??= Map.groupBy(survey.names.keys(), (key) => survey.names.get(key));
    const seen = this.#keysSeen.get(name) ?? [];
    if (seen.some((key) => unclaimed.includes(key))) return true;
    if (!mayVote(pod)) return false;
    // A Core that may still run has the key that it had. One that starts may come with another.
    if (core.state === "unknown" || core.state === "terminating") return seen.length === 0;
    const { voters } = network.hearing(survey.heardSince.get(own.key) ?? Infinity);
    return unclaimed.some((key) => !voters.has(key));
  }
}
