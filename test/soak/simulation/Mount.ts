import { isDeepStrictEqual } from "node:util";
import type { DirectoryAccess } from "../../../agent/files/DirectoryAccess.ts";
import { configMapKeys } from "../../../lib/contract/names.ts";
import type { ProcessClock } from "../../../testkit/time/ProcessClock.ts";
import type { PodState } from "./PodState.ts";

/** Mounts the ConfigMap keys that agents read, or removes the files, as the kubelet does. `now`: true time. */
export function swapMount(
  pod: PodState,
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
  readonly #pod: PodState;
  readonly #clock: ProcessClock;
  readonly #time: () => number;
  #onEvent: () => void = () => undefined;

  /** `time`: true time. */
  constructor(pod: PodState, clock: ProcessClock, time: () => number) {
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
