import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { LimitedNamespaces, asksWebhook } from "../../lib/inject/LimitedNamespaces.ts";
import type { StoredPod, Verdict } from "../../lib/inject/LimitedNamespaces.ts";

/** Checks pods against a real API server, with and without injection. */
export class CorpusServer {
  readonly #namespaces: LimitedNamespaces;
  #namespace = "";

  constructor(control: ControlPlane) {
    this.#namespaces = new LimitedNamespaces(control);
  }

  async open(): Promise<void> {
    await this.#namespaces.open();
    this.#namespace = await this.#namespaces.create([]);
  }

  async close(): Promise<void> {
    await this.#namespaces.close();
  }

  async bare(pod: object): Promise<Verdict> {
    return this.#namespaces.bare(this.#namespace, standalone(pod));
  }

  async injected(pod: object): Promise<Verdict> {
    return this.#namespaces.bare(this.#namespace, standalone(pod));
  }

  async reviewed(pod: object): Promise<Verdict> {
    return this.#namespaces.reviewed(this.#namespace, standalone(pod));
  }
}

/** Removes references to other objects, which don't exist here. */
function standalone(pod: object): object {
  const { spec, metadata } = structuredClone(pod) as {
    spec: Record<string, unknown>;
    metadata?: Record<string, unknown>;
  };
  for (const field of [
    "serviceAccountName",
    "serviceAccount",
    "priorityClassName",
    "priority",
    "runtimeClassName",
  ])
    delete spec[field];
  return {
    metadata: { labels: metadata?.["labels"], annotations: metadata?.["annotations"] },
    spec,
  };
}

/** The pod as it would be stored, without random or time-dependent fields. */
export function comparable(pod: StoredPod): unknown {
  const copy = JSON.parse(
    JSON.stringify(pod).replaceAll(/kube-api-access-[a-z0-9]+/g, "kube-api-access"),
  ) as { metadata: Record<string, unknown>; spec: { volumes?: { name: string }[] } };
  const volumes = copy.spec.volumes?.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const { labels, annotations } = copy.metadata;
  delete (labels as Record<string, unknown> | undefined)?.[asksWebhook];
  return { labels, annotations, spec: { ...copy.spec, volumes } };
}
