import { readRecord } from "../../lib/contract/readFields.ts";

type Labels = Readonly<Record<string, string>>;

/** The labels of each Namespace in `objects`, by name. */
export function readNamespaces(
  objects: readonly Readonly<Record<string, unknown>>[],
): ReadonlyMap<string, Labels> {
  const namespaces = new Map<string, Labels>();
  for (const { kind, apiVersion, metadata } of objects) {
    const { name, labels } = readRecord(metadata) ?? {};
    if (kind === "Namespace" && apiVersion === "v1" && typeof name === "string")
      namespaces.set(name, (readRecord(labels) ?? {}) as Labels);
  }
  return namespaces;
}
