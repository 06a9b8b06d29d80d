import { names } from "../../lib/contract/names.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";
import type { MountedConfigMap } from "./MountedConfigMap.ts";

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

export interface MountedListsOptions {
  readonly api: KubeApi;
  /** The ConfigMap's namespace. */
  readonly namespace: string;
  /** Milliseconds from a change of the ConfigMap to the swap of the mounted files; 60 to 90 s on a real node. */
  readonly syncDelay: number;
}

/** Stands in for the kubelet: writes each version of its ConfigMap to the mounted files of all pods. */
export class MountedLists {
  readonly #list: Reflector<ConfigMap>;
  readonly #changed = new Notifier();
  readonly #versions = new Map<MountedConfigMap, string>();
  readonly #syncDelay: number;

  constructor({ api, namespace, syncDelay }: MountedListsOptions) {
    this.#syncDelay = syncDelay;
    this.#list = new Reflector<ConfigMap>({
      api,
      clock: systemClock,
      random: systemRandom,
      collection: { apiVersion: "v1", kind: "ConfigMap", namespace, name: names.configMap },
      maxAge: 30_000,
      onChange: () => this.#changed.notify(),
    });
  }

  add(mount: MountedConfigMap): void {
    this.#versions.set(mount, "");
    this.#changed.notify();
  }

  delete(mount: MountedConfigMap): void {
    this.#versions.delete(mount);
  }

  /** Runs until the signal aborts; writes nothing after it settles. */
  async run(signal: AbortSignal): Promise<void> {
    const loops = await Promise.allSettled([this.#list.run(signal), this.#sync(signal)]);
    for (const loop of loops) if (loop.status === "rejected") throw loop.reason;
  }

  async #sync(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#changed.wait(systemClock, 60_000, signal);
      await systemClock.sleep(this.#syncDelay, signal);
      const [list] = this.#list.items().values();
      const version = list?.metadata.resourceVersion ?? "";
      if (!list?.data) continue;
      for (const [mount, written] of this.#versions) {
        if (written === version) continue;
        await mount.write(list.data);
        if (this.#versions.has(mount)) this.#versions.set(mount, version);
      }
    }
  }
}
