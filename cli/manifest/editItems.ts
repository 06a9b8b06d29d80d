import { isMap, isNode, isPair, type YAMLMap, type YAMLSeq } from "yaml";
import { type BlockStyle, columnAt, endOfBlock, findComments, writeBlock } from "./yamlBlock.ts";

/** An edit at one offset of a text. */
export interface Splice {
  readonly at: number;
  /** Number of characters removed. */
  readonly removed?: number;
  readonly text: string;
  /** The text consists of whole lines, so it must start on a new line. */
  readonly lines?: boolean;
}

export interface NewItem {
  /** Index of the item that it precedes; the number of items to append it. */
  readonly before: number;
  /** Absent in a list. */
  readonly key?: string;
  readonly value: unknown;
}

/** The items that a list or map gains, and the indexes of those that it loses. */
export interface ItemChanges {
  readonly added: readonly NewItem[];
  readonly removed: ReadonlySet<number>;
}

type Collection = YAMLMap | YAMLSeq;

interface Layout extends Omit<BlockStyle, "column"> {
  readonly source: string;
}

interface Range {
  readonly start: number;
  readonly end: number;
}

/** A pair spans its key and its value. */
function rangeOf(item: unknown): Range | undefined {
  const [from, to]: readonly unknown[] = isPair(item) ? [item.key, item.value ?? item.key] : [item, item];
  if (!isNode(from) || !isNode(to) || !from.range || !to.range) return undefined;
  return { start: from.range[0], end: Math.max(from.range[1], to.range[1]) };
}

function textBefore(source: string, offset: number): string {
  return source.slice(offset - columnAt(source, offset), offset);
}

function writeJson({ key, value }: NewItem): string {
  return key === undefined ? JSON.stringify(value) : `${JSON.stringify(key)}: ${JSON.stringify(value)}`;
}

/** Edits `{…}` or `[…]`, which opens at `open`. Writes JSON, which is also valid YAML. */
function editFlow(
  open: number,
  ranges: readonly Range[],
  { added, removed }: ItemChanges,
  { source, lineEnd }: Layout,
): readonly Splice[] {
  const keptBefore = (limit: number): Range | undefined =>
    ranges.findLast((_, index) => index < limit && !removed.has(index));
  const insertions = added.map((item): Splice => {
    const previous = keptBefore(item.before);
    if (!previous) {
      const isLast = item === added.at(-1) && removed.size === ranges.length;
      return { at: open + 1, text: writeJson(item) + (isLast ? "" : ", ") };
    }
    const indent = textBefore(source, previous.start);
    return {
      at: previous.end,
      text: (indent.trim() === "" ? `,${lineEnd}${indent}` : ", ") + writeJson(item),
    };
  });
  const removals = ranges.flatMap(({ start, end }, index) => {
    if (!removed.has(index)) return [];
    // An item takes one comma with it: the one before it, unless it comes first.
    const [at = start, to = end] = keptBefore(index)
      ? [ranges[index - 1]?.end, end]
      : [start, ranges[index + 1]?.start];
    const indent = " ".repeat(columnAt(source, start));
    const comments = findComments(`[${source.slice(at, to)}]`).map(
      (comment) => ` ${comment}${lineEnd}${indent}`,
    );
    return [{ at, removed: to - at, text: comments.join("") }];
  });
  return [...insertions, ...removals];
}

/** Edits a list or map in block style, whose first dash or key is at `first`. */
function editBlock(
  node: Collection,
  first: number,
  { added, removed }: ItemChanges,
  { source, ...style }: Layout,
): readonly Splice[] {
  const column = columnAt(source, first);
  const followsDash = textBefore(source, first).trim() !== "";
  const startOf = (index: number): number =>
    endOfBlock(source, node.items[index - 1], column) ?? (followsDash ? first : first - column);
  const insertions = added.map(({ before, key, value }) => ({
    // The key on a dash's line stays there.
    at: startOf(followsDash ? Math.max(1, before) : before),
    text: writeBlock(key === undefined ? [value] : { [key]: value }, { ...style, column }),
    lines: true,
  }));
  const removals = [...removed].map((index) => {
    const at = startOf(index);
    const old = source.slice(at, startOf(index + 1));
    const comments = findComments(old).map((comment) => " ".repeat(column) + comment + style.lineEnd);
    return { at, removed: old.length, text: comments.join(""), lines: true };
  });
  return [...insertions, ...removals];
}

/** The edits that add and remove items. The comments of a removed item stay. Undefined if an item has no position. */
export function editItems(
  node: Collection,
  changes: ItemChanges,
  layout: Layout,
): readonly Splice[] | undefined {
  const ranges = node.items.map(rangeOf);
  if (!node.range || !ranges.every((range) => range !== undefined)) return undefined;
  if (node.flow === true) return editFlow(node.range[0], ranges, changes, layout);
  const first = isMap(node) ? ranges[0]?.start : node.range[0];
  return first === undefined ? undefined : editBlock(node, first, changes, layout);
}
