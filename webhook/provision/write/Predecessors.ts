import { labels, names } from "../../../lib/contract/names.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

/**
 * Recognizes objects of deleted installations. An installation exists as long as its namespace has a webhook pod, in
 * any state.
 */
export class Predecessors {
  readonly #api: Pick<KubeApi, "list">;
  readonly #peersNamespace: string;

  constructor(api: Pick<KubeApi, "list">, peersNamespace: string) {
    this.#api = api;
    this.#peersNamespace = peersNamespace;
  }

  /** The namespace of the deleted installation that created the object; undefined if there is none. */
  async findOwner(object: KubeObject, signal: AbortSignal): Promise<string | undefined> {
    const { [labels.managedBy]: manager, [labels.provisionedFor]: namespace } = object.metadata.labels ?? {};
    if (manager !== names.manager || namespace === undefined || namespace === "") return undefined;
    if (namespace === this.#peersNamespace) return undefined;
    const pods = { apiVersion: "v1", kind: "Pod", namespace, labelSelector: `${labels.webhook}=true` };
    const { items } = await this.#api.list<KubeObject>(pods, { signal });
    return items.length === 0 ? namespace : undefined;
  }
}
