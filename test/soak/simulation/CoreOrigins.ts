import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { isInQuorumSet } from "./isInQuorumSet.ts";
import type { Validator } from "./Validator.ts";

/** A Core that a pod of the cluster runs or ran. */
interface Origin {
  readonly validator: Validator;
  readonly since: number;
}

/** The validator of each Core that has run in the cluster. Public peers have none. */
export class CoreOrigins {
  readonly #origins = new Map<CoreModel, Origin>();

  add(core: CoreModel, origin: Origin): void {
    this.#origins.set(core, origin);
  }

  get(core: CoreModel): Origin | undefined {
    return this.#origins.get(core);
  }

  /** The newest Core of the validator `NAMESPACE/NAME`. */
  lastCoreOf(name: string): CoreModel | undefined {
    return [...this.#origins].findLast(
      ([, { validator }]) => `${validator.namespace}/${validator.name}` === name,
    )?.[0];
  }

  /** True for a validator of the cluster, as opposed to a watcher or a public peer. */
  isValidator(core: CoreModel): boolean {
    return this.#origins.get(core)?.validator.watches === false;
  }

  /** True if the agent beside `core` may make room for `other`. */
  isEntitled(core: CoreModel, other: CoreModel): boolean {
    return isInQuorumSet(core, other) || !this.isForeign(core, other);
  }

  /** True if the two Cores run in different namespaces. */
  isForeign(core: CoreModel, other: CoreModel): boolean {
    return this.#origins.get(core)?.validator.namespace !== this.#origins.get(other)?.validator.namespace;
  }
}
