import type { KubeObject } from "./KubeObject.ts";

/** Which part of a value to keep: all of it, some fields (of each item, for a list), or the result of a function. */
export type KeptValue = true | FieldTree | ((value: unknown) => unknown);

export interface FieldTree {
  readonly [field: string]: KeptValue;
}

export interface KeptKind {
  readonly fields: Exclude<KeptValue, true>;
  /**
   * Limit for the kept part of one object, in characters of JSON: a user who can create one object can create
   * thousands.
   */
  readonly characters: number;
  /** Fewer fields for an object beyond that limit, or undefined to drop it. */
  readonly fallback?: (object: KubeObject) => FieldTree | undefined;
}

/** The fields to keep, by kind. Other users can create objects of these kinds, of any size. */
export type KeptFields = Readonly<Record<string, KeptKind>>;

/** The metadata that a Reflector and most readers need. */
export const keptMetadata = {
  name: true,
  namespace: true,
  uid: true,
  resourceVersion: true,
  creationTimestamp: true,
  deletionTimestamp: true,
} as const;

/** Copies only the fields to keep. A value that is not an object stays as it is. */
export function keepFields(value: unknown, kept: KeptValue): unknown {
  if (kept === true) return value;
  if (typeof kept === "function") return kept(value);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => keepFields(item, kept));
  const fields = Object.entries(kept).filter(([field]) => Object.hasOwn(value, field));
  return Object.fromEntries(
    fields.map(([field, inner]) => [
      field,
      keepFields((value as Readonly<Record<string, unknown>>)[field], inner),
    ]),
  );
}
