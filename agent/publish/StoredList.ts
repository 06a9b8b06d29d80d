import type { ApiError } from "../../lib/kube/ApiError.ts";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import { compareResourceVersions, type ConfigMap } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import type { Clock } from "../../lib/runtime/Clock.ts";
import type { Random } from "../../lib/runtime/Random.ts";
import { freshForMs } from "../PeerView.ts";
import { readStoredDocument, type StoredDocument } from "./readStoredDocument.ts";

export interface StoredListOptions {
  readonly api: KubeApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly configMap: { readonly namespace: string; readonly name: string };
  /** The stored document may have changed, or is known again. */
  readonly onChange: () => void;
  /** Called once when the watch of the ConfigMap starts to fail. */
  readonly onFailure: (error: ApiError) => void;
}

/** What is known about the ConfigMap. `unknown`: nothing has confirmed it for a minute. */
export type StoredState =
  | { readonly state: "stored"; readonly document: StoredDocument }
  | { readonly state: "absent" }
  | { readonly state: "unknown" };

/** Duration of a watch in milliseconds. If the watch is dead, an edit goes unnoticed for this long. */
const watchDurationMs = 30_000;

/** The ConfigMap as the leader knows it: from a watch, or from its own last write if that is newer. */
export class StoredList {
  readonly #reflector: Reflector<ConfigMap>;
  #seen: StoredDocument | undefined;
  #written: StoredDocument | undefined;

  constructor(options: StoredListOptions) {
    const { api, clock, random, configMap, onChange, onFailure } = options;
    this.#reflector = new Reflector<ConfigMap>({
      api,
      clock,
      random,
      collection: { apiVersion: "v1", kind: "ConfigMap", ...configMap },
      maxAge: watchDurationMs,
      relistOnFailure: true,
      onChange: () => {
        this.#readCache();
        onChange();
      },
      onFailure,
      onRecovery: onChange,
    });
  }

  /** Watches the ConfigMap until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal);
  }

  current(): StoredState {
    if (this.#reflector.age() >= freshForMs) return { state: "unknown" };
    const document = this.#newest();
    return document ? { state: "stored", document } : { state: "absent" };
  }

  /** Records this agent's own write. */
  wrote(document: StoredDocument): void {
    this.#written = document;
  }

  /** A write met a conflict, so this agent's last write is outdated. The watch will deliver the stored version. */
  conflicted(): void {
    this.#written = undefined;
  }

  #readCache(): void {
    const configMap = [...this.#reflector.items().values()][0];
    this.#seen = configMap && readStoredDocument(configMap);
    if (!configMap) this.#written = undefined;
  }

  #newest(): StoredDocument | undefined {
    const [seen, written] = [this.#seen, this.#written];
    if (!seen || !written) return seen;
    const order = compareResourceVersions(seen.resourceVersion, written.resourceVersion);
    return order === undefined || order >= 0 ? seen : written;
  }
}
