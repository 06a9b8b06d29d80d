import { isDeepStrictEqual } from "node:util";
import type { AgentSettings } from "../../../agent/agentSettings.ts";
import type { MountedFiles } from "../../../agent/files/readMountedFiles.ts";
import type { DirectoryAccess } from "../../../agent/files/DirectoryAccess.ts";
import { configMapKeys } from "../../../lib/contract/names.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import type { ProcessClock } from "../../../testkit/time/ProcessClock.ts";
import type { SimulatedAgent } from "./SimulatedAgent.ts";
import type { SimulatedNetwork } from "./SimulatedNetwork.ts";

/** A validator's pod. Each new pod has a new UID and address. */
export interface ValidatorPod {
  readonly uid: string;
  readonly ip: string;
  readonly core: CoreModel;
  /** The network that Core was configured with. */
  readonly network: SimulatedNetwork;
  /** Its agent's DROP_PEERS. */
  dropPeers: AgentSettings["dropPeers"];
  /** Its agent's MAX_DIALED_PEERS. */
  maxDialedPeers: number;
  /** The files that the kubelet has mounted. */
  mounted: MountedFiles | undefined;
  /** True time of the last swap to other content. */
  mountedAt: number;
  /** True time at which the files appeared. */
  presentSince: number;
  /** The last mounted content, kept after its removal. If it returns, the agent sees no change. */
  lastMounted?: Readonly<Record<string, string | undefined>>;
  /** Maximum message latency between the agent and Core, in milliseconds. */
  coreLatency: number;
  /** True while the kubelet does not update the files. */
  stuck: boolean;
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

/** Mounts the ConfigMap keys that agents read, or removes the files, as the kubelet does. `now`: true time. */
export function swapMount(
  pod: ValidatorPod,
  data: Readonly<Record<string, string>> | undefined,
  now: number,
): void {
  const { peersJson, revision } = configMapKeys;
  const mounted = data && { [peersJson]: data[peersJson], [revision]: data[revision] };
  const isSame = isDeepStrictEqual(mounted, pod.lastMounted);
  if (mounted && !pod.mounted) pod.presentSince = now;
  pod.mounted = isSame ? pod.lastMounted : mounted;
  if (!mounted || isSame) return;
  pod.mountedAt = now;
  pod.lastMounted = mounted;
}

/** An agent's view of its pod's mounted directory. It notifies the agent when the kubelet writes. */
export class Mount implements DirectoryAccess {
  readonly #pod: ValidatorPod;
  readonly #clock: ProcessClock;
  readonly #time: () => number;
  #onEvent: () => void = () => undefined;

  /** `time`: true time. */
  constructor(pod: ValidatorPod, clock: ProcessClock, time: () => number) {
    this.#pod = pod;
    this.#clock = clock;
    this.#time = time;
  }

  read(): ReturnType<DirectoryAccess["read"]> {
    return Promise.resolve(this.#pod.mounted);
  }

  watch(_directory: string, onEvent: () => void): ReturnType<DirectoryAccess["watch"]> {
    this.#onEvent = onEvent;
    return {
      close: () => {
        this.#onEvent = () => undefined;
        return Promise.resolve();
      },
    };
  }

  /** Mounts the ConfigMap's data or removes the files, as the kubelet does. */
  bring(data: Readonly<Record<string, string>> | undefined): void {
    swapMount(this.#pod, data, this.#time());
    this.#clock.whenRunning(() => this.#onEvent());
  }
}
