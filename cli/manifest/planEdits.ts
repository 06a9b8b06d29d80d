import { isDeepStrictEqual } from "node:util";
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { type Fields, readRecord } from "../../lib/contract/readFields.ts";
import { editItems, type ItemChanges, type NewItem, type Splice } from "./editItems.ts";
import { columnAt, indentsLists, isPlain, nextLine, writeBlock } from "./yamlBlock.ts";
import { plainValue } from "./yamlOptions.ts";

interface TextEdit extends Splice {
  /** Nesting depth in the document. Among edits at the same offset, the deepest comes first. */
  readonly depth: number;
}

export function applyEdits(source: string, edits: readonly TextEdit[], lineEnd: string): string {
  const ordered = edits.toSorted((a, b) => a.at - b.at || b.depth - a.depth);
  let result = "";
  let from = 0;
  for (const { at, removed = 0, text, lines } of ordered) {
    result += source.slice(from, at);
    if (lines && result !== "" && !result.endsWith("\n")) result += lineEnd;
    result += text;
    from = at + removed;
  }
  return result + source.slice(from);
}

/** The current and the wanted value of a node. */
interface Change {
  readonly old: unknown;
  readonly wanted: unknown;
  /** The node is inside `{…}` or `[…]`. */
  readonly inFlow?: boolean | undefined;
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

/** The first item from `from` on that has the value's name, or like the value has none; otherwise -1. */
function indexByName(items: readonly unknown[], value: unknown, from: number): number {
  const name = readRecord(value)?.["name"];
  for (let index = from; index < items.length; index += 1)
    if (isDeepStrictEqual(readRecord(items[index])?.["name"], name)) return index;
  return -1;
}

/** `keys` are those that the text has. A new key goes where `after` has it; one that overrides a merge goes last. */
function compareKeys(keys: readonly (string | undefined)[], before: Fields, after: Fields): ItemChanges {
  const written = new Set(keys);
  const added = Object.keys(after).flatMap((key, index, all) => {
    if (written.has(key) || isDeepStrictEqual(before[key], after[key])) return [];
    const next = key in before ? undefined : all.slice(index).find((later) => written.has(later));
    return [{ before: next === undefined ? keys.length : keys.indexOf(next), key, value: after[key] }];
  });
  const removed = keys.flatMap((key, index) =>
    key !== undefined && key in before && !(key in after) ? [index] : [],
  );
  return { added, removed: new Set(removed) };
}

/**
 * Plans the edits to a document's text. It adds and removes entries, replaces scalars, and expands an alias whose value
 * no longer matches its anchor. Everything else is preserved byte for byte.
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

  /** Matches items in their order, by name if they have one. */
  #visitList(node: YAMLSeq, change: Change): void {
    const { old, wanted, depth } = change;
    if (!Array.isArray(old) || !Array.isArray(wanted)) return this.#expectSame(change);
    const added: NewItem[] = [];
    const removed = new Set(node.items.keys());
    let next = 0;
    for (const value of wanted as unknown[]) {
      const index = indexByName(old, value, next);
      if (index < 0) added.push({ before: next, value });
      else {
        this.visit(node.items[index], {
          old: old[index],
          wanted: value,
          depth: depth + 1,
          inFlow: node.flow,
        });
        removed.delete(index);
        next = index + 1;
      }
    }
    return this.#editItems(node, { added, removed }, depth);
  }

  #visitMap(node: YAMLMap, change: Change): void {
    const [before, after] = [readRecord(change.old), readRecord(change.wanted)];
    if (!before || !after) return this.#expectSame(change);
    const keys = node.items.map((pair) => (isMerge(pair) ? undefined : keyOf(pair)));
    const { added, removed } = compareKeys(keys, before, after);
    const onlyGrows = removed.size === 0 && added.every((item) => item.before === keys.length);
    // In flow style, an agent was written as compact JSON, and stays so.
    if (!onlyGrows && this.#source.startsWith(JSON.stringify(before), node.range?.[0]))
      return this.#replace(node, change);
    const pairs = new Map(keys.map((key, index) => [key, index]));
    for (const [index, pair] of node.items.entries()) {
      if (removed.has(index)) continue;
      const key = keys[index];
      const last = key !== undefined && pairs.get(key) === index;
      const old = last ? before[key] : this.#read(pair.value);
      const wanted = last ? after[key] : old;
      this.#visitPair(node, pair, { old, wanted, depth: change.depth + 1, inFlow: node.flow });
    }
    return this.#editItems(node, { added, removed }, change.depth);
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
    const column = columnAt(this.#source, keyRange[0]) + (Array.isArray(wanted) && !this.#indentSeq ? 0 : 2);
    const at = nextLine(this.#source, end > start ? end : keyRange[1]);
    return this.#push({ at, text: this.#write(wanted, column), lines: true, depth });
  }

  #replace(node: Node, { wanted, depth, inFlow }: Change): void {
    if (!node.range) return this.#giveUp();
    const [at, end] = node.range;
    const lineEnd = this.#source[end - 1] === "\n" ? this.#lineEnd : "";
    const text = !inFlow && isPlain(wanted) ? wanted : JSON.stringify(wanted);
    return this.#push({ at, removed: end - at, text: text + lineEnd, depth });
  }

  #editItems(node: YAMLMap | YAMLSeq, changes: ItemChanges, depth: number): void {
    if (changes.added.length === 0 && changes.removed.size === 0) return;
    const layout = { source: this.#source, indentSeq: this.#indentSeq, lineEnd: this.#lineEnd };
    const splices = editItems(node, changes, layout);
    if (splices) this.edits.push(...splices.map((splice) => ({ ...splice, depth })));
    else this.#giveUp();
  }

  #write(value: unknown, column: number): string {
    return writeBlock(value, { column, indentSeq: this.#indentSeq, lineEnd: this.#lineEnd });
  }

  #push(edit: TextEdit): void {
    this.edits.push(edit);
  }

  #giveUp(): void {
    this.complete = false;
  }
}

/**
 * The edits that give a document the wanted value; undefined if edits can't do that. The caller must parse the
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
