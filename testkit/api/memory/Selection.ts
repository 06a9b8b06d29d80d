import type { Collection } from "../../../lib/kube/KubeApi.ts";
import type { StoredChange } from "./ObjectStore.ts";
import type { ResourceType } from "./resourceTypes.ts";
import { parseLabelSelector } from "./selectors.ts";
import type { StoredObject } from "./StoredObject.ts";

/** The objects that a collection names. */
export class Selection {
  readonly type: ResourceType;
  readonly namespace: string | undefined;
  readonly #name: string | undefined;
  readonly #fits: (labels: Readonly<Record<string, string>>) => boolean;

  /** Throws the server's 400 for an invalid selector. */
  constructor(type: ResourceType, { namespace, name, labelSelector = "" }: Collection) {
    this.type = type;
    this.namespace = namespace;
    this.#name = name;
    this.#fits = labelSelector === "" ? () => true : parseLabelSelector(labelSelector);
  }

  has({ metadata }: StoredObject): boolean {
    return (
      (this.namespace === undefined || metadata.namespace === this.namespace) &&
      (this.#name === undefined || metadata.name === this.#name) &&
      this.#fits(metadata.labels ?? {})
    );
  }
}

export interface SelectedChange {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: StoredObject;
}

/**
 * Converts a change to the event that watchers of a selection see. An object that leaves the selection appears as
 * deleted, with its last matching state and the version at which it left.
 */
export function selectChange(change: StoredChange, selection: Selection): SelectedChange | undefined {
  const { action, object, previous } = change;
  if (change.type !== selection.type) return undefined;
  const was = previous !== undefined && selection.has(previous);
  const is = action !== "DELETED" && selection.has(object);
  if (is) return { type: was ? "MODIFIED" : "ADDED", object };
  if (!was) return undefined;
  if (action === "DELETED") return { type: "DELETED", object };
  const metadata = { ...previous.metadata, resourceVersion: String(change.version) };
  return { type: "DELETED", object: { ...previous, metadata } };
}
