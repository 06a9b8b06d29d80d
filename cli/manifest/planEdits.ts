import { isDeepStrictEqual } from "node:util";
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { readRecord } from "../../lib/contract/readFields.ts";
import { endOfBlock, indentsLists, nextLine, writeBlock } from "./yamlBlock.ts";
import { plainValue } from "./yamlOptions.ts";

/** An edit at one offset of a text. */
interface TextEdit {
  readonly at: number;
  /** Number of characters removed, when a null is replaced or an alias is expanded. */
  readonly removed: number;
  readonly text: string;
  /** The text consists of whole lines, so it must start on a new line. */
  readonly lines: boolean;
  /** Nesting depth in the document. Among edits at the same offset, the deepest comes first. */
  readonly depth: number;
}

export function applyEdits(source: string, edits: readonly TextEdit[], lineEnd: string): string {
  const ordered = edits.toSorted((a, b) => a.at - b.at || b.depth - a.depth);
  let result = "";
  let from = 0;
  for (const { at, removed, text, lines } of ordered) {
    result += source.slice(from, at);
    if (lines && result !== "" && !result.endsWith("\n")) result += lineEnd;
    result += text;
    from = at + removed;
  }
  return result + source.slice(from);
}

type Entry = readonly [key: string | undefined, value: unknown];

/** The current and the wanted value of a node. */
interface Change {
  readonly old: unknown;
  readonly wanted: unknown;
  readonly depth: number;
}

function isMerge({ key }: Pair): boolean {
  return isScalar(key) && typeof key.value === "symbol";
}

function keyOf({ key }: Pair): string {
  const value: unknown = isScalar(key) ? key.value : null;
  return typeof value === "string"
    ? value
    : value === null || value === undefined
      ? ""
      : JSON.stringify(value);
}

function isNull(node: unknown): boolean {
  return node === null || node === undefined || (isScalar(node) && node.value === null);
}

/**
 * Plans the edits to a document's text. It appends entries, replaces nulls and strings, and expands an alias whose
 * value no longer matches its anchor. Everything else is preserved byte for byte.
 */
class EditPlan {
  readonly edits: TextEdit[] = [];
  readonly #source: string;
  readonly #document: Document;
  readonly #lineEnd: string;
  readonly #indentSeq: boolean;
  /** The wanted value of each anchored node. Anchors come before their aliases. */
  readonly #anchored = new Map<unknown, unknown>();
  /** False if a change needs an unsupported kind of edit. */
  complete = true;

  constructor(source: string, document: Document, lineEnd: string) {
    this.#source = source;
    this.#document = document;
    this.#lineEnd = lineEnd;
    this.#indentSeq = indentsLists(source, document);
  }

  visit(node: unknown, change: Change): void {
    if (!isNode(node)) return this.#expectSame(change);
    if (isAlias(node)) {
      const target = node.resolve(this.#document);
      if (!isDeepStrictEqual(this.#anchored.get(target), change.wanted)) this.#replace(node, change);
      return undefined;
    }
    if ("anchor" in node && node.anchor !== undefined) this.#anchored.set(node, change.wanted);
    if (isMap(node)) return this.#visitMap(node, change);
    if (isSeq(node)) return this.#visitList(node, change);
    return isDeepStrictEqual(change.old, change.wanted) ? undefined : this.#replace(node, change);
  }

  #expectSame({ old, wanted }: Change): void {
    if (!isDeepStrictEqual(old, wanted)) this.complete = false;
  }

  #visitList(node: YAMLSeq, { old, wanted, depth }: Change): void {
    const [before, after] = [old, wanted] as readonly (readonly unknown[])[];
    if (!Array.isArray(before) || !Array.isArray(after)) return this.#expectSame({ old, wanted, depth });
    for (const [index, item] of node.items.entries())
      this.visit(item, { old: before[index], wanted: after[index], depth: depth + 1 });
    const entries = after.slice(before.length).map((value): Entry => [undefined, value]);
    return this.#grow(node, entries, depth);
  }

  #visitMap(node: YAMLMap, change: Change): void {
    const [before, after] = [readRecord(change.old), readRecord(change.wanted)];
    if (!before || !after) return this.#expectSame(change);
    const pairs = new Map<string, Pair>();
    for (const pair of node.items) if (!isMerge(pair)) pairs.set(keyOf(pair), pair);
    for (const pair of node.items) {
      const key = keyOf(pair);
      const last = pairs.get(key) === pair;
      const old = last ? before[key] : this.#read(pair.value);
      const wanted = last ? after[key] : old;
      this.#visitPair(node, pair, { old, wanted, depth: change.depth + 1 });
    }
    const added = Object.keys(after).filter(
      (key) => !pairs.has(key) && !isDeepStrictEqual(before[key], after[key]),
    );
    return this.#grow(
      node,
      added.map((key): Entry => [key, after[key]]),
      change.depth,
    );
  }

  #read(node: unknown): unknown {
    return isNode(node) ? plainValue(node, this.#document) : null;
  }

  #visitPair(map: YAMLMap, pair: Pair, change: Change): void {
    if (!isNull(pair.value) || isDeepStrictEqual(change.old, change.wanted))
      return this.visit(pair.value, change);
    if (map.flow === true) return this.#fillFlow(pair, change);
    return this.#fillBlock(pair, change);
  }

  /** Replaces a null in flow style. */
  #fillFlow({ key, value }: Pair, { wanted, depth }: Change): void {
    const [start, end] = (isNode(value) ? value.range : undefined) ?? [];
    const keyEnd = isNode(key) ? key.range?.[1] : undefined;
    if (keyEnd === undefined) return this.#giveUp();
    const json = JSON.stringify(wanted);
    const colon = this.#source.slice(keyEnd, start ?? keyEnd).includes(":");
    if (!colon || start === undefined || end === undefined)
      return this.#push({ at: keyEnd, text: `: ${json}`, depth });
    const space = this.#source[start - 1] === ":" && start === end ? " " : "";
    return this.#push({ at: start, removed: end - start, text: `${space}${json}`, depth });
  }

  /** Replaces a null with a block below its key. */
  #fillBlock({ key, value }: Pair, { wanted, depth }: Change): void {
    const keyRange = isNode(key) ? key.range : undefined;
    if (!keyRange) return this.#giveUp();
    const [start, end] = (isNode(value) ? value.range : undefined) ?? [keyRange[1], keyRange[1]];
    if (end > start) this.#push({ at: start, removed: end - start, text: "", depth });
    const column = this.#column(keyRange[0]) + (Array.isArray(wanted) && !this.#indentSeq ? 0 : 2);
    const at = nextLine(this.#source, end > start ? end : keyRange[1]);
    return this.#push({ at, text: this.#write(wanted, column), lines: true, depth });
  }

  #replace(node: Node, { wanted, depth }: Change): void {
    if (!node.range) return this.#giveUp();
    const [at, end] = node.range;
    const lineEnd = this.#source[end - 1] === "\n" ? this.#lineEnd : "";
    return this.#push({ at, removed: end - at, text: JSON.stringify(wanted) + lineEnd, depth });
  }

  #grow(node: YAMLMap | YAMLSeq, entries: readonly Entry[], depth: number): void {
    if (entries.length === 0) return undefined;
    return node.flow === true ? this.#growFlow(node, entries, depth) : this.#growBlock(node, entries, depth);
  }

  /** Appends entries to `{…}` or `[…]` as JSON, which is also valid YAML. */
  #growFlow(node: YAMLMap | YAMLSeq, entries: readonly Entry[], depth: number): void {
    const texts = entries.map(([key, value]) =>
      key === undefined ? JSON.stringify(value) : `${JSON.stringify(key)}: ${JSON.stringify(value)}`,
    );
    const last = rangeOf(node.items.at(-1));
    if (!last && node.items.length === 0 && node.range)
      return this.#push({ at: node.range[0] + 1, text: texts.join(", "), depth });
    if (!last) return this.#giveUp();
    const lineStart = this.#source.lastIndexOf("\n", last.start - 1) + 1;
    const before = this.#source.slice(lineStart, last.start);
    const ownLine = lineStart > (node.range?.[0] ?? 0) && before.trim() === "";
    const lead = ownLine ? `,${this.#lineEnd}${before}` : ", ";
    return this.#push({ at: last.end, text: texts.map((text) => lead + text).join(""), depth });
  }

  #growBlock(node: YAMLMap | YAMLSeq, entries: readonly Entry[], depth: number): void {
    const [first] = node.items;
    const start = isPair(first) ? rangeOf(first)?.start : node.range?.[0];
    const column = start === undefined ? 0 : this.#column(start);
    const at = endOfBlock(this.#source, node, column);
    if (start === undefined || at === undefined) return this.#giveUp();
    const value = isMap(node) ? Object.fromEntries(entries) : entries.map(([, one]) => one);
    return this.#push({ at, text: this.#write(value, column), lines: true, depth });
  }

  #write(value: unknown, column: number): string {
    return writeBlock(value, { column, indentSeq: this.#indentSeq, lineEnd: this.#lineEnd });
  }

  #column(offset: number): number {
    return offset - (this.#source.lastIndexOf("\n", offset - 1) + 1);
  }

  #push(edit: Pick<TextEdit, "at" | "text" | "depth"> & Partial<TextEdit>): void {
    this.edits.push({ removed: 0, lines: false, ...edit });
  }

  #giveUp(): void {
    this.complete = false;
  }
}

/** The range of a list or map item. A pair spans its key and its value. */
function rangeOf(item: unknown): { readonly start: number; readonly end: number } | undefined {
  const [from, to]: readonly unknown[] = isPair(item) ? [item.key, item.value ?? item.key] : [item, item];
  if (!isNode(from) || !isNode(to) || !from.range || !to.range) return undefined;
  return { start: from.range[0], end: Math.max(from.range[1], to.range[1]) };
}

/**
 * The edits that give a document the wanted value; undefined if insertions can't do that. The caller must parse the
 * edited text to verify it.
 */
export function planEdits(
  source: string,
  document: Document,
  change: { readonly old: unknown; readonly wanted: unknown; readonly lineEnd: string },
): readonly TextEdit[] | undefined {
  const plan = new EditPlan(source, document, change.lineEnd);
  if (!isCollection(document.contents)) return undefined;
  plan.visit(document.contents, { old: change.old, wanted: change.wanted, depth: 0 });
  return plan.complete ? plan.edits : undefined;
}
