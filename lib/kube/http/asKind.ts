import { readRecord } from "../../contract/readFields.ts";
import { ApiError } from "../ApiError.ts";
import type { Collection } from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";

/**
 * Sets the apiVersion and kind that were asked for: items of a list have none, and partial metadata comes as
 * PartialObjectMetadata. Throws an ApiError if it is not a Kubernetes object: a gateway may answer with any JSON.
 */
export function asKind(
  object: unknown,
  { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
): KubeObject {
  if (!readRecord(readRecord(object)?.["metadata"]))
    throw new ApiError({
      status: 0,
      reason: "InvalidAnswer",
      message: `the answer holds no ${kind}: ${JSON.stringify(object).slice(0, 200)}`,
    });
  const known = object as KubeObject;
  return known.kind === kind && known.apiVersion === apiVersion ? known : { ...known, apiVersion, kind };
}

/** True if the object matches the collection's name and namespace. An untrusted server may send other objects. */
export function isWanted(
  { metadata }: KubeObject,
  { name, namespace }: Pick<Collection, "name" | "namespace">,
): boolean {
  return (
    (name ?? metadata.name) === metadata.name && (namespace ?? metadata.namespace) === metadata.namespace
  );
}

/** Accept headers for metadata only. */
export const partialMetadata = {
  object: "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1",
  list: "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
} as const;
