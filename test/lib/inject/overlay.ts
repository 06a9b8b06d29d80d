/**
 * Overlays say how one JSON value differs from another, much like a strategic merge patch. Objects merge by key, and
 * lists of named objects by name. The value `$delete` removes a key; null is an ordinary value. A new list item goes last,
 * unless its `$before` names another. A list that starts with `$replace` replaces the whole list.
 */
import { isDeepStrictEqual } from "node:util";

type Fields = Readonly<Record<string, unknown>>;

const deleted = "$delete";

const replaced = "$replace";

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isNamedList(value: unknown): value is readonly Fields[] {
  return Array.isArray(value) && value.length > 0 && value.every((item) => isObject(item) && "name" in item);
}

function mergeItems(base: readonly Fields[], overlay: readonly Fields[]): readonly unknown[] {
  const items = [...base];
  const indexOf = (name: unknown): number => items.findIndex((item) => item["name"] === name);
  for (const { $before, ...item } of overlay) {
    const index = indexOf(item["name"]);
    if (index >= 0) items[index] = applyOverlay(items[index], item) as Fields;
    else items.splice($before === undefined ? items.length : indexOf($before), 0, item);
  }
  return items;
}

export function applyOverlay(base: unknown, overlay: unknown): unknown {
  if (overlay === undefined) return base;
  if (Array.isArray(overlay) && overlay[0] === replaced) return overlay.slice(1);
  if (isNamedList(base) && isNamedList(overlay)) return mergeItems(base, overlay);
  if (!isObject(base) || !isObject(overlay)) return overlay;
  const keys = Object.keys({ ...base, ...overlay }).filter((key) => overlay[key] !== deleted);
  return Object.fromEntries(keys.map((key) => [key, applyOverlay(base[key], overlay[key])]));
}

function compareItems(base: readonly Fields[], wanted: readonly Fields[]): readonly unknown[] {
  const known = new Map(base.map((item) => [item["name"], item]));
  const overlay = wanted.flatMap((item, index): readonly Fields[] => {
    const { name } = item;
    if (known.has(name)) {
      const changes = makeOverlay(known.get(name), item);
      return isObject(changes) ? [{ name, ...changes }] : [];
    }
    const next = wanted.slice(index).find((later) => known.has(later["name"]));
    return [{ ...item, ...(next && { $before: next["name"] }) }];
  });
  return isDeepStrictEqual(mergeItems(base, overlay), wanted) ? overlay : [replaced, ...wanted];
}

/** The overlay that turns `base` into `wanted`; undefined if they are equal. */
export function makeOverlay(base: unknown, wanted: unknown): unknown {
  if (isDeepStrictEqual(base, wanted)) return undefined;
  if (isNamedList(base) && isNamedList(wanted)) return compareItems(base, wanted);
  if (!isObject(base) || !isObject(wanted)) return wanted;
  return Object.fromEntries(
    Object.keys({ ...base, ...wanted })
      .map((key) => [key, key in wanted ? makeOverlay(base[key], wanted[key]) : deleted] as const)
      .filter(([, change]) => change !== undefined),
  );
}
