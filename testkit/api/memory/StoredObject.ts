import type { KubeObject, ManagedFields, ObjectMeta } from "../../../lib/kube/KubeObject.ts";
import type { JsonObject } from "./JsonObject.ts";

/** The fields that one manager set, as the server reports them (meta/v1 ManagedFieldsEntry). */
export interface ManagedFieldsEntry extends ManagedFields {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly time: string;
  readonly fieldsType: "FieldsV1";
  readonly fieldsV1: JsonObject;
  readonly subresource?: string;
}

export interface StoredMeta extends ObjectMeta {
  readonly name: string;
  readonly uid: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly managedFields?: readonly ManagedFieldsEntry[];
}

/** An object as the server holds it: frozen. */
export interface StoredObject extends KubeObject {
  readonly metadata: StoredMeta;
  readonly [field: string]: unknown;
}

/** Strips the object down to its apiVersion, kind and metadata. */
export function metadataOf({ apiVersion, kind, metadata }: StoredObject): StoredObject {
  return { apiVersion, kind, metadata };
}
