import { applyPatch, type Operation } from "rfc6902";
import type { Patch } from "../../../lib/kube/KubeApi.ts";
import { isJsonObject, type JsonObject } from "./JsonObject.ts";
import { listKeys } from "./listKeys.ts";
import { refusals } from "./refusals.ts";
import type { ResourceType } from "./resourceTypes.ts";

/** JSON Patch (RFC 6902). Throws the server's 422 where an operation fails. */
export function jsonPatch(target: unknown, operations: readonly unknown[]): unknown {
  const patched: { document: unknown } = { document: structuredClone(target) };
  const rooted = (operations as readonly Operation[]).map((operation) => ({
    ...operation,
    path: `/document${operation.path}`,
    ...("from" in operation && { from: `/document${operation.from}` }),
  }));
  const failure = applyPatch(patched, rooted as Operation[]).find((error) => error !== null);
  if (failure) throw refusals.unprocessable(failure.message);
  return patched.document;
}

/** JSON Merge Patch (RFC 7386). */
function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isJsonObject(patch)) return patch;
  const merged: Record<string, unknown> = isJsonObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete merged[name];
    else merged[name] = mergePatch(merged[name], value);
  }
  return merged;
}

/**
 * Strategic merge patch: maps merge, null removes, keyed lists merge item by item, and other lists are replaced.
 * Supports `$patch: replace` and `$patch: delete`. Ignores `$retainKeys`, `$setElementOrder` and
 * `$deleteFromPrimitiveList`, which clients with the kind's Go types send.
 */
function strategicPatch(target: unknown, patch: JsonObject, apiVersion: string): JsonObject {
  const { $patch: directive, ...changes } = patch;
  if (directive === "delete") return {};
  const merged: Record<string, unknown> =
    directive !== "replace" && isJsonObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(changes)) {
    if (name.startsWith("$")) continue;
    if (value === null) delete merged[name];
    else merged[name] = patchValue(merged[name], value, apiVersion, name);
  }
  return merged;
}

function patchValue(target: unknown, patch: unknown, apiVersion: string, field: string): unknown {
  if (isJsonObject(patch)) return strategicPatch(target, patch, apiVersion);
  if (!Array.isArray(patch)) return patch;
  const present = Array.isArray(target) ? (target as readonly JsonObject[]) : [];
  const items = (patch as readonly JsonObject[]).filter((item) => !isReplacement(item));
  if (field === "finalizers") return [...new Set<unknown>([...present, ...items])];
  const key = listKeys(apiVersion, field, items.length > 0 ? items : present)?.[0];
  if (key === undefined) return items;
  const base = items.length < patch.length ? [] : present;
  return patchItems(base, items, key, apiVersion);
}

function isReplacement(item: unknown): boolean {
  return isJsonObject(item) && item["$patch"] === "replace" && Object.keys(item).length === 1;
}

function patchItems(
  present: readonly JsonObject[],
  patches: readonly JsonObject[],
  key: string,
  apiVersion: string,
): readonly JsonObject[] {
  const items = new Map(present.map((item) => [item[key], item]));
  for (const patch of patches) {
    if (patch["$patch"] === "delete") items.delete(patch[key]);
    else items.set(patch[key], strategicPatch(items.get(patch[key]), patch, apiVersion));
  }
  return [...items.values()];
}

/** Applies any patch type except server-side apply. Throws the server's refusals. */
export function patchObject(
  { apiVersion, custom }: ResourceType,
  object: JsonObject,
  patch: Exclude<Patch, { readonly type: "apply" }>,
): JsonObject {
  if (patch.type === "json") return asObject(jsonPatch(object, patch.body));
  if (!isJsonObject(patch.body)) throw refusals.badRequest("a patch must be an object");
  if (patch.type === "merge") return asObject(mergePatch(object, patch.body));
  if (custom)
    throw refusals.unsupportedMediaType(
      "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
    );
  return strategicPatch(object, patch.body, apiVersion);
}

function asObject(value: unknown): JsonObject {
  if (!isJsonObject(value) || !isJsonObject(value["metadata"]))
    throw refusals.unprocessable("nothing is left of the object");
  return value;
}
