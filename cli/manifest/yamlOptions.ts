import type { Document, Node, ScalarTag, Tags } from "yaml";

/** Converts a document or node to JSON data without shared references. Throws if it is circular or too large. */
export function plainValue(node: Document | Node, document?: Document): unknown {
  const value: unknown = document ? (node as Node).toJS(document) : (node as Document).toJS();
  return JSON.parse(JSON.stringify(value) ?? "null") as unknown;
}

type Tag = Tags[number];

/** Excludes timestamps and times, which the Kubernetes parser reads as strings. */
function isKnown(tag: Tag): boolean {
  if (typeof tag === "string") return true;
  return tag.tag !== "tag:yaml.org,2002:timestamp" && !("format" in tag && tag.format === "TIME");
}

/**
 * Reads a lone y or n as a string, which is usually the intent. This is safe, because Kubernetes rejects it in string
 * fields.
 */
function withoutLetters(tag: ScalarTag): ScalarTag {
  if (!tag.test) return tag;
  return { ...tag, test: new RegExp(tag.test.source.replace(/Y\|y\||N\|n\|/, "")) };
}

function keepSource(tag: ScalarTag): ScalarTag {
  return {
    ...tag,
    stringify: (item, ...rest) => item.source ?? tag.stringify?.(item, ...rest) ?? String(item.value),
  };
}

function adapt(tag: Tag): Tag {
  if (typeof tag === "string" || tag.collection) return tag;
  if (tag.tag === "tag:yaml.org,2002:bool") return withoutLetters(tag);
  return /:(int|float)$/.test(tag.tag) ? keepSource(tag) : tag;
}

/**
 * YAML as Kubernetes reads it: version 1.1, in which 0644 is octal and `yes` is true. The last duplicate key wins.
 * Numbers keep their original notation.
 */
export const yamlOptions = {
  version: "1.1",
  lineWidth: 0,
  uniqueKeys: false,
  aliasDuplicateObjects: false,
  customTags: (tags: Tags): Tags => tags.filter(isKnown).map(adapt),
} as const;

/** Parses JSON as YAML to get the offsets of its nodes. */
export const jsonOptions = { version: "1.2", schema: "json", uniqueKeys: false } as const;
