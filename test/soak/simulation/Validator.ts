import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { SimulatedNetwork } from "./SimulatedNetwork.ts";
import type { PodState } from "./PodState.ts";

/** A validator's pod with its agent, once that has started. */
export interface ValidatorPod extends PodState {
  agent: SimulatedAgent | undefined;
}

export interface Dated<T> {
  readonly value: T;
  readonly since: number;
}

/** A StellarNode and the objects that the operator and Kubernetes created from it. */
export interface Validator {
  readonly namespace: string;
  readonly name: string;
  /** True for a watcher: it is not a validator and is never listed, but its Core has an agent. */
  readonly watches: boolean;
  /** True if no StellarNode represents it: only its pod's label makes it a validator. */
  bare: boolean;
  /** True if it is bare, and no label names its network either. */
  readonly unnamed: boolean;
  network: SimulatedNetwork;
  /** The history of its networks and addresses, with start times. */
  readonly networks: Dated<SimulatedNetwork>[];
  readonly addresses: Dated<string>[];
  suspended: boolean;
  pod: ValidatorPod | undefined;
  /** Its pod's Core, or its last pod's: the volume and the place in the quorum set outlive pods. */
  core: CoreModel | undefined;
}

export const validatorNames = [
  "ash",
  "birch",
  "cedar",
  "elder",
  "fir",
  "hazel",
  "larch",
  "maple",
  "oak",
  "pine",
];

/** The node id of a validator's Core. */
export function keyOf({ name, namespace }: Pick<Validator, "name" | "namespace">): string {
  return `${namespace}-${name}`;
}
