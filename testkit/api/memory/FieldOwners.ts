import { isDeepStrictEqual } from "node:util";
import { isJsonObject, type JsonObject } from "./JsonObject.ts";
import { itemKey, listKeys } from "./listKeys.ts";
import type { ManagedFieldsEntry } from "./StoredObject.ts";

const unowned = new Set([
  "creationTimestamp",
  "deletionGracePeriodSeconds",
  "deletionTimestamp",
  "generateName",
  "generation",
  "managedFields",
  "name",
  "namespace",
  "resourceVersion",
  "selfLink",
  "uid",
]);

const elsewhere = new Set(["apiVersion", "kind", "metadata"]);

function mapOf(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

/**
 * Returns every field that a manager can own, with its value as JSON. Each key is the JSON of the field's path
 * elements, in managedFields format: `f:name`, or `k:{…}` for an item of a list that merges by keys. Skips top-level
 * fields and direct children of metadata that are the same in `unlike`.
 */
export function readFields(object: JsonObject, unlike: JsonObject = {}): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const apiVersion = String(object["apiVersion"]);
  // `path` is a JSON array of path elements, without the closing bracket.
  const walk = (value: unknown, field: string, path: string): void => {
    if (isJsonObject(value)) {
      const names = Object.keys(value);
      for (const name of names) walk(value[name], name, `${path},${JSON.stringify(`f:${name}`)}`);
      if (names.length > 0) return;
    }
    const keys = Array.isArray(value) ? listKeys(apiVersion, field, value) : undefined;
    if (keys && Array.isArray(value) && value.length > 0) {
      for (const item of value as readonly JsonObject[]) {
        const itemPath = `${path},${JSON.stringify(itemKey(keys, item))}`;
        fields.set(`${itemPath}]`, "");
        walk(item, "", itemPath);
      }
      return;
    }
    fields.set(`${path}]`, JSON.stringify(value));
  };
  const begin = (of: JsonObject, other: JsonObject, prefix: string, left: ReadonlySet<string>): void => {
    for (const name of Object.keys(of))
      if (!left.has(name) && of[name] !== other[name] && !isDeepStrictEqual(of[name], other[name]))
        walk(of[name], name, prefix + JSON.stringify(`f:${name}`));
  };
  begin(mapOf(object["metadata"]), mapOf(unlike["metadata"]), '["f:metadata",', unowned);
  begin(object, unlike, "[", elsewhere);
  return fields;
}

/** Caches decoded fields. The server's objects are frozen, and most writes don't change most managers' fields. */
const known = new WeakMap<JsonObject, ReadonlySet<string>>();

/** Decodes a manager's FieldsV1 into the format of `readFields`. A frozen input always returns the same set. */
function decodeFields(fieldsV1: JsonObject): ReadonlySet<string> {
  const fields = known.get(fieldsV1) ?? readTree(fieldsV1);
  if (Object.isFrozen(fieldsV1)) known.set(fieldsV1, fields);
  return fields;
}

function readTree(fieldsV1: JsonObject): ReadonlySet<string> {
  const fields = new Set<string>();
  const walk = (tree: JsonObject, path: readonly string[]): void => {
    const elements = Object.keys(tree);
    if (elements.length === 0 && path.length > 0) fields.add(JSON.stringify(path));
    for (const element of elements) {
      if (element === ".") fields.add(JSON.stringify(path));
      else walk(tree[element] as JsonObject, [...path, element]);
    }
  };
  walk(fieldsV1, []);
  return fields;
}

interface Tree {
  [element: string]: Tree;
}

/** Encodes one manager's fields as FieldsV1. The inverse of `decodeFields`. */
function encodeFields(fields: ReadonlySet<string>): JsonObject {
  const root: Tree = {};
  for (const field of [...fields].sort()) {
    let tree = root;
    const path = JSON.parse(field) as readonly string[];
    for (const element of path) tree = tree[element] ??= {};
    // A manager owns a list item separately from the item's fields.
    if (path.at(-1)?.startsWith("k:")) tree["."] = {};
  }
  return root;
}

export interface FieldManager {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly subresource?: string;
}

function idOf({ manager, operation, subresource = "" }: FieldManager): string {
  return JSON.stringify([manager, operation, subresource]);
}

/** Which manager owns which fields of an object: metadata.managedFields, as sets. */
export class FieldOwners {
  readonly #before: ReadonlyMap<string, ManagedFieldsEntry>;
  readonly #owned: Map<string, { readonly manager: FieldManager; fields: ReadonlySet<string> }>;

  constructor(entries: readonly ManagedFieldsEntry[]) {
    this.#before = new Map(entries.map((entry) => [idOf(entry), entry]));
    this.#owned = new Map(
      entries.map((entry) => [idOf(entry), { manager: entry, fields: decodeFields(entry.fieldsV1) }]),
    );
  }

  of(manager: FieldManager): ReadonlySet<string> {
    return this.#owned.get(idOf(manager))?.fields ?? new Set();
  }

  /** True if this manager is the sole owner of all these fields. */
  areOnly(manager: FieldManager, fields: readonly string[]): boolean {
    const own = this.of(manager);
    const others = this.others(manager);
    return fields.every((field) => own.has(field) && !others.some((other) => other.fields.has(field)));
  }

  /** The other managers and their fields. */
  others(
    manager: FieldManager,
  ): readonly { readonly manager: string; readonly fields: ReadonlySet<string> }[] {
    const own = idOf(manager);
    return [...this.#owned]
      .filter(([id]) => id !== own)
      .map(([, { manager: other, fields }]) => ({ manager: other.manager, fields }));
  }

  give(manager: FieldManager, fields: ReadonlySet<string>): void {
    this.#owned.set(idOf(manager), { manager, fields: new Set(fields) });
  }

  /** Removes these from all managers except `manager`. */
  take(fields: Iterable<string>, manager?: FieldManager): void {
    const taken = new Set(fields);
    const own = manager && idOf(manager);
    for (const [id, owned] of this.#owned)
      if (id !== own && [...taken].some((field) => owned.fields.has(field)))
        owned.fields = new Set([...owned.fields].filter((field) => !taken.has(field)));
  }

  /** The current entries. Entries that changed get `time` as their timestamp. */
  entries(time: string): readonly ManagedFieldsEntry[] {
    return [...this.#owned.values()]
      .filter(({ fields }) => fields.size > 0)
      .map(({ manager, fields }) => this.#entry(manager, fields, time));
  }

  #entry(
    { manager, operation, apiVersion, subresource }: FieldManager,
    fields: ReadonlySet<string>,
    time: string,
  ): ManagedFieldsEntry {
    const before = this.#before.get(
      idOf({ manager, operation, apiVersion, ...(subresource && { subresource }) }),
    );
    if (before && decodeFields(before.fieldsV1) === fields) return before;
    const fieldsV1 = encodeFields(fields);
    if (before && JSON.stringify(before.fieldsV1) === JSON.stringify(fieldsV1)) return before;
    return {
      manager,
      operation,
      apiVersion,
      time,
      fieldsType: "FieldsV1",
      fieldsV1,
      ...(subresource && { subresource }),
    };
  }
}

/** The owners after `manager` changed `before` to `next`: it owns what it changed, and removed fields have no owner. */
export function trackUpdate(
  before: JsonObject | undefined,
  next: JsonObject,
  write: {
    readonly entries: readonly ManagedFieldsEntry[];
    readonly manager: FieldManager;
    readonly time: string;
  },
): readonly ManagedFieldsEntry[] {
  const { entries, manager, time } = write;
  const old = before ? readFields(before, next) : new Map<string, string>();
  const now = readFields(next, before);
  const changed = [...now].filter(([field, value]) => old.get(field) !== value).map(([field]) => field);
  const gone = [...old.keys()].filter((field) => !now.has(field));
  if (changed.length === 0 && gone.length === 0) return entries;
  const owners = new FieldOwners(entries);
  if (gone.length === 0 && owners.areOnly(manager, changed)) return entries;
  owners.take(gone);
  owners.take(changed, manager);
  owners.give(manager, new Set([...owners.of(manager), ...changed]));
  return owners.entries(time);
}
