import { AnswerTooLargeError } from "../../runtime/AnswerTooLargeError.ts";
import type { Collection } from "../KubeApi.ts";
import type { KubeObject } from "../KubeObject.ts";

const quote = 0x22;

const backslash = 0x5c;

const comma = 0x2c;

const openBracket = 0x5b;

const closeBracket = 0x5d;

const openBrace = 0x7b;

const closeBrace = 0x7d;

/** Maximum length in bytes of a key or a value to read. */
const longest = 1_024;

/** The index after the string that begins at `start`. */
function endOfString(json: Buffer, start: number): number {
  let index = start + 1;
  while (index < json.length && json[index] !== quote) index += json[index] === backslash ? 2 : 1;
  return index + 1;
}

function readString(json: Buffer, start: number, end: number): string | undefined {
  if (end - start > longest) return undefined;
  try {
    const value: unknown = JSON.parse(json.toString("utf8", start, end));
    return typeof value === "string" ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Reads the strings at the given paths (`object.metadata.name`, `items.[].kind`) from JSON that is too large to
 * parse. If a field appears twice, the first value counts.
 */
export function skimStrings(json: Buffer, paths: readonly string[]): ReadonlyMap<string, string> {
  const depths = Math.max(...paths.map((path) => path.split(".").length));
  const wanted = new Set(paths);
  const found = new Map<string, string>();
  const open: (number | undefined)[] = [];
  /** The current field at each open level; `[]` for an array. */
  const place: string[] = [];
  let isKey = false;
  for (let index = 0; index < json.length && found.size < wanted.size; index += 1) {
    const byte = json[index];
    if (byte === openBrace || byte === openBracket) {
      open.push(byte);
      place[open.length - 1] = "[]";
      isKey = byte === openBrace;
    } else if (byte === closeBrace || byte === closeBracket) {
      open.pop();
      isKey = false;
    } else if (byte === comma) isKey = open.at(-1) === openBrace;
    else if (byte === quote) {
      const end = endOfString(json, index);
      const isNear = open.length <= depths && open.at(-1) === openBrace;
      const text = isNear ? readString(json, index, end) : undefined;
      const path = place.slice(0, open.length).join(".");
      if (isKey) place[open.length - 1] = text ?? "[]";
      else if (text !== undefined && wanted.has(path) && !found.has(path)) found.set(path, text);
      isKey = false;
      index = end - 1;
    }
  }
  return found;
}

const fields = ["name", "namespace", "uid", "resourceVersion"] as const;

/**
 * Identifies the object and its version in JSON that is too large to parse. `path` locates the object in the JSON.
 * Throws an AnswerTooLargeError if the name or version is missing.
 */
export function skimObject(json: Buffer, path: string, { apiVersion, kind }: Collection): KubeObject {
  const pathOf = (field: string): string => `${path}.metadata.${field}`;
  const found = skimStrings(json, fields.map(pathOf));
  const known = fields.flatMap((field): [string, string][] => {
    const value = found.get(pathOf(field));
    return value === undefined ? [] : [[field, value]];
  });
  if (!found.has(pathOf("name")) || !found.has(pathOf("resourceVersion")))
    throw new AnswerTooLargeError("the server sent an object that is too large and has no readable name");
  return { apiVersion, kind, metadata: Object.fromEntries(known) };
}
