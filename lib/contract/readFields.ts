/** An object from outside whose fields are not checked yet. */
export type Fields = Readonly<Record<string, unknown>>;

/** The fields of a type as they come from outside: any may be missing, or hold anything. */
type Unchecked<T> = { readonly [Field in keyof T]?: unknown };

/** True for an object that is not an array. */
export function isRecord(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The value if it is an object and not an array. `T` is the type that it claims to be. */
export function readRecord<T = Fields>(value: unknown): Unchecked<T> | undefined {
  return isRecord(value) ? value : undefined;
}

/** The fields of an object; none for any other value. */
export function readFields(value: unknown): Fields {
  return isRecord(value) ? value : {};
}

export function readList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The trimmed text; undefined if the value is empty or not a string. */
export function readText(value: unknown): string | undefined {
  if (typeof value !== "string") return undefined;
  const text = value.trim();
  return text === "" ? undefined : text;
}

/**
 * Kubernetes' limit for names (DNS subdomain), which peers.json shares. The API server does not check every name it
 * returns.
 */
const longest = 253;

/** The value if it can be an object's name. */
export function readName(value: unknown): string | undefined {
  const text = readText(value);
  return text !== undefined && text.length <= longest ? text : undefined;
}

/** The namespace of an object, cut to the 63 characters that Kubernetes and peers.json allow. */
export function readNamespace(value: unknown): string {
  return (readText(value) ?? "").slice(0, 63);
}
