import { isDeepStrictEqual } from "node:util";
import { parseDocument } from "yaml";
import { readRecord } from "../../lib/contract/readFields.ts";
import type { JsonPatchOperation } from "../../lib/inject/InjectionDecision.ts";
import type { ManifestDocument } from "./parseManifests.ts";
import { applyEdits, planEdits } from "./planEdits.ts";
import { plainValue, yamlOptions } from "./yamlOptions.ts";

/** Something to be added to a document. */
export interface Addition {
  /** Path of the map or list to add to. */
  readonly target: readonly (string | number)[];
  /** The key to set in a map. If absent, the value is appended to a list. */
  readonly key?: string;
  readonly value: unknown;
}

function child(value: unknown, key: string | number): unknown {
  return Array.isArray(value) ? (value as unknown[])[Number(key)] : readRecord(value)?.[key];
}

/** Returns a copy of the plain data with the additions applied. */
export function addToValue(value: unknown, additions: readonly Addition[]): unknown {
  const copy = structuredClone(value);
  for (const { target, key, value: added } of additions) {
    const place = target.reduce<unknown>(child, copy);
    if (key === undefined) (place as unknown[]).push(added);
    else (place as Record<string, unknown>)[key] = added;
  }
  return copy;
}

/** Returns the plain data with another value at `path`. */
export function replaceValue(value: unknown, path: Addition["target"], replacement: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return replacement;
  const inner = replaceValue(child(value, key), rest, replacement);
  return Array.isArray(value) ? value.with(Number(key), inner) : { ...readRecord(value), [key]: inner };
}

function unescape(part: string): string {
  return part.replaceAll("~1", "/").replaceAll("~0", "~");
}

/** Converts a patch operation relative to `base` into an addition to the whole document. */
export function readAddition(base: readonly (string | number)[], operation: JsonPatchOperation): Addition {
  const parts = operation.path.split("/").slice(1).map(unescape);
  const last = parts.pop() ?? "";
  const addition = { target: [...base, ...parts], value: operation.value };
  return last === "-" ? addition : { ...addition, key: last };
}

function parsesTo(text: string, format: ManifestDocument["format"], wanted: unknown): boolean {
  if (format === "json") {
    const [, json = text] = /^(?:---[^\n]*\n)?(.*)$/s.exec(text) ?? [];
    return isDeepStrictEqual(JSON.parse(json), wanted);
  }
  const document = parseDocument(text, yamlOptions);
  return document.errors.length === 0 && isDeepStrictEqual(plainValue(document), wanted);
}

/**
 * Edits a document's text to have the wanted value, then parses the result to verify it. Returns undefined if
 * edits can't produce exactly that value.
 */
export function editDocument(
  source: string,
  { tree, value, format }: ManifestDocument,
  wanted: unknown,
): string | undefined {
  const lineEnd = /\r?\n/.exec(source)?.[0] ?? "\n";
  const edits = planEdits(source, tree, { old: value, wanted, lineEnd });
  if (!edits) return undefined;
  const text = applyEdits(source, edits, lineEnd);
  try {
    return parsesTo(text, format, wanted) ? text : undefined;
  } catch {
    return undefined;
  }
}
