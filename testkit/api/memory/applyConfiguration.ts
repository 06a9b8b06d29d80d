import { type FieldManager, FieldOwners, readFields } from "./FieldOwners.ts";
import { isJsonObject, type JsonObject } from "./JsonObject.ts";
import { itemKey, listKeys } from "./listKeys.ts";
import { refusals } from "./refusals.ts";
import type { ManagedFieldsEntry } from "./StoredObject.ts";

interface AppliedConfiguration {
  readonly object: JsonObject;
  readonly managedFields: readonly ManagedFieldsEntry[];
}

/**
 * Server-side apply. Merges `configuration` into the object. Removes fields that this manager applied before and now
 * omits, unless another manager also owns them. Throws the server's 409 if another manager's field would change. With
 * `force`, it takes over that field instead.
 */
export function applyConfiguration(
  live: JsonObject | undefined,
  configuration: JsonObject,
  write: {
    readonly entries: readonly ManagedFieldsEntry[];
    readonly manager: FieldManager;
    readonly force: boolean;
    readonly time: string;
  },
): AppliedConfiguration {
  const { entries, manager, force, time } = write;
  const owners = new FieldOwners(entries);
  const wanted = readFields(configuration);
  const present = live ? readFields(live) : new Map<string, string>();
  const changed = new Set(
    [...wanted].filter(([field, value]) => present.get(field) !== value).map(([field]) => field),
  );
  if (!force) refuseConflicts(owners, manager, changed);
  owners.take(changed, manager);
  const object = dropAbandoned(
    mergeApplied(live, configuration, manager.apiVersion) as JsonObject,
    [...owners.of(manager)].filter((field) => !wanted.has(field)),
    owners.others(manager).flatMap(({ fields }) => [...fields]),
  );
  owners.give(manager, new Set(wanted.keys()));
  return { object, managedFields: owners.entries(time) };
}

function refuseConflicts(owners: FieldOwners, manager: FieldManager, changed: ReadonlySet<string>): void {
  const conflicts = owners
    .others(manager)
    .flatMap(({ manager: other, fields }) =>
      [...fields]
        .filter((field) => changed.has(field))
        .map((field) => `conflict with ${JSON.stringify(other)}: ${pathText(field)}`),
    );
  if (conflicts.length > 0) throw refusals.applyConflict(conflicts);
}

function dropAbandoned(
  object: JsonObject,
  abandoned: readonly string[],
  kept: readonly string[],
): JsonObject {
  return abandoned
    .filter((field) => !kept.some((other) => other === field || other.startsWith(`${field.slice(0, -1)},`)))
    .reduce((left, field) => removeField(left, JSON.parse(field) as readonly string[]) as JsonObject, object);
}

function pathText(field: string): string {
  return (JSON.parse(field) as readonly string[])
    .map((element) => (element.startsWith("f:") ? `.${element.slice(2)}` : `[${element.slice(2)}]`))
    .join("");
}

/** Merges `applied` into `live`. Maps and keyed lists merge, and all other values are replaced. */
function mergeApplied(live: unknown, applied: unknown, apiVersion: string, field = ""): unknown {
  if (isJsonObject(live) && isJsonObject(applied)) {
    const merged: Record<string, unknown> = { ...live };
    for (const [name, value] of Object.entries(applied))
      merged[name] = mergeApplied(live[name], value, apiVersion, name);
    return merged;
  }
  if (!Array.isArray(live) || !Array.isArray(applied)) return applied;
  const keys = listKeys(apiVersion, field, [...(live as unknown[]), ...(applied as unknown[])]);
  return keys ? mergeItems(live as JsonObject[], applied as JsonObject[], keys, apiVersion) : applied;
}

function mergeItems(
  live: readonly JsonObject[],
  applied: readonly JsonObject[],
  keys: readonly string[],
  apiVersion: string,
): readonly unknown[] {
  const items = new Map<string, unknown>(live.map((item) => [itemKey(keys, item), item]));
  for (const item of applied) {
    const key = itemKey(keys, item);
    items.set(key, mergeApplied(items.get(key), item, apiVersion));
  }
  return [...items.values()];
}

function isItem(item: JsonObject, element: string): boolean {
  return itemKey(Object.keys(JSON.parse(element.slice(2)) as JsonObject), item) === element;
}

/**
 * Removes the field at this path (elements as in managedFields), and any maps and lists that become empty. Returns
 * undefined if nothing is left.
 */
function removeField(value: unknown, path: readonly string[]): unknown {
  const [element, ...rest] = path;
  if (element === undefined) return undefined;
  if (Array.isArray(value)) {
    const items = (value as readonly JsonObject[]).flatMap((item) => {
      if (!element.startsWith("k:") || !isItem(item, element)) return [item];
      const left = removeField(item, rest);
      return left === undefined ? [] : [left];
    });
    return items.length === 0 ? undefined : items;
  }
  const name = element.slice(2);
  if (!isJsonObject(value) || !Object.hasOwn(value, name)) return value;
  const { [name]: child, ...others } = value;
  const left = removeField(child, rest);
  if (left !== undefined) return { ...value, [name]: left };
  return Object.keys(others).length === 0 ? undefined : others;
}
