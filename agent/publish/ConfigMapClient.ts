import { annotations, configMapKeys, names } from "../../lib/contract/names.ts";
import { formatRevision } from "../../lib/contract/revision.ts";
import type { KubeApi, Patch } from "../../lib/kube/KubeApi.ts";
import type { ConfigMap } from "../../lib/kube/KubeObject.ts";
import type { PublicationPlan } from "./planPublication.ts";
import { readStoredDocument, type StoredDocument } from "./readStoredDocument.ts";

function removals(keys: readonly string[], kept: Readonly<Record<string, string>>): Record<string, null> {
  return Object.fromEntries(keys.filter((key) => !(key in kept)).map((key) => [key, null]));
}

/**
 * A strategic merge patch that turns the stored ConfigMap into the planned document and removes all other keys. It
 * carries the resourceVersion that was read, so that the server answers 409 if another client has written since.
 */
export function publicationPatch(
  stored: StoredDocument,
  plan: Extract<PublicationPlan, { readonly action: "write" }>,
  holder: string,
): Patch {
  const data = { ...plan.data, [configMapKeys.revision]: formatRevision(plan.revision) };
  const body = {
    metadata: {
      resourceVersion: stored.resourceVersion,
      annotations: {
        [annotations.epoch]: String(plan.revision.epoch),
        [annotations.holder]: holder,
        [annotations.revision]: formatRevision(plan.revision),
        [annotations.hash]: plan.hash,
      },
    },
    data: { ...removals(Object.keys(stored.data), data), ...data },
    ...(stored.binaryKeys.length > 0 ? { binaryData: removals(stored.binaryKeys, {}) } : {}),
  };
  return { type: "strategic", body };
}

interface ConfigMapClientOptions {
  readonly api: KubeApi;
  readonly configMap: { readonly namespace: string; readonly name: string };
  readonly holder: string;
}

/** Writes the ConfigMap. Failures are ApiErrors. */
export class ConfigMapClient {
  readonly #options: ConfigMapClientOptions;

  constructor(options: ConfigMapClientOptions) {
    this.#options = options;
  }

  /** Replaces the stored document with the planned one. Resolves with the new stored document. */
  async write(
    stored: StoredDocument,
    plan: Extract<PublicationPlan, { readonly action: "write" }>,
    signal: AbortSignal,
  ): Promise<StoredDocument> {
    const { api, configMap, holder } = this.#options;
    const reference = { apiVersion: "v1", kind: "ConfigMap", ...configMap };
    const patch = publicationPatch(stored, plan, holder);
    const options = { signal, fieldManager: names.agentFieldManager };
    return readStoredDocument(await api.patch<ConfigMap>(reference, patch, options));
  }
}
