import { readFile } from "node:fs/promises";
import { isMap, isScalar, type Pair, parseDocument, type YAMLMap } from "yaml";
import { fillPage, type GeneratedFile } from "./GeneratedFile.ts";

export interface ChartValue {
  /** Such as `agent.image.tag`. */
  readonly path: string;
  /** As JSON. */
  readonly fallback: string;
  /** The comment above it; empty when there is none. */
  readonly comment: string;
}

function clean(comment: string | null | undefined): string {
  return (comment ?? "")
    .replaceAll(/^ /gm, "")
    .replaceAll(/\s*\n\s*/g, " ")
    .trim();
}

/** A blank line ends a comment: the text above it belongs to the file, not to the key. */
function lastBlock(comment: string | null | undefined): string {
  return clean((comment ?? "").split(/\n\s*\n/).at(-1));
}

/** The parser attaches the comment above a map's first key to the map. */
function commentOf(pair: Pair, map: YAMLMap): string {
  const first = map.items[0] === pair ? lastBlock(map.commentBefore) : "";
  return isScalar(pair.key) && pair.key.commentBefore ? lastBlock(pair.key.commentBefore) : first;
}

function readMap(map: YAMLMap, prefix: string): ChartValue[] {
  return map.items.flatMap((pair): ChartValue[] => {
    const path = prefix + String(isScalar(pair.key) ? pair.key.value : pair.key);
    const comment = commentOf(pair, map);
    const { value } = pair;
    if (!isMap(value) || value.flow) return [{ path, fallback: JSON.stringify(value), comment }];
    const inner = readMap(value, `${path}.`);
    return comment === "" ? inner : [{ path, fallback: "", comment }, ...inner];
  });
}

/**
 * The chart's values in order, with the comments above them. A group with a comment gets its own row. A map in braces
 * is one value.
 */
export function readValues(text: string): readonly ChartValue[] {
  const { contents } = parseDocument(text);
  return isMap(contents) ? readMap(contents, "") : [];
}

const source = "charts/stellar-peer-discovery/values.yaml";

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replaceAll("<", "&lt;");
}

/** A comment is plain text, in which Markdown would take `__name__` for a bold word. Code spans stay as they are. */
function prose(text: string): string {
  return cell(text).replaceAll(/`[^`]*`|[_*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

function list(texts: readonly string[]): string {
  return texts.map((text) => `\`${cell(text)}\``).join(", ");
}

/** One row for all values with the same comment. Their defaults are in the same order, or written once if equal. */
function row(comment: string, values: readonly ChartValue[]): string {
  const names = values.map(({ path: name }) => name);
  const defaults = values.map(({ fallback }) => fallback).filter((fallback) => fallback !== "");
  const distinct = [...new Set(defaults)];
  return `| ${list(names)} | ${list(distinct.length === 1 ? distinct : defaults)} | ${prose(comment)} |`;
}

/** The chart's README with its table of values. Throws if the markers are missing or a value has no comment. */
export async function generateValuesTable(): Promise<readonly GeneratedFile[]> {
  const values = readValues(await readFile(source, "utf8"));
  const undocumented = values.filter(({ comment }) => comment === "").map((value) => value.path);
  if (undocumented.length > 0) throw new Error(`${source} says nothing of ${undocumented.join(", ")}`);
  const byComment = Map.groupBy(values, ({ comment }) => comment);
  const rows = [...byComment].map(([comment, group]) => row(comment, group));
  const text = ["| value | default | meaning |", "| --- | --- | --- |", ...rows].join("\n");
  return fillPage("charts/stellar-peer-discovery/README.md", [
    { name: "values", source: "the comments in values.yaml", text },
  ]);
}
