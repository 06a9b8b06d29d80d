import { CST, Document, isCollection, isNode, isPair, isSeq, Lexer, visit } from "yaml";
import { yamlOptions } from "./yamlOptions.ts";

/** The comments in a piece of YAML, each from its `#`. */
export function findComments(source: string): readonly string[] {
  const tokens = [...new Lexer().lex(source)];
  return tokens.filter((token, index) => token.startsWith("#") && tokens[index - 1] !== CST.SCALAR);
}

function lastOffset(item: unknown): number | undefined {
  if (isPair(item)) return lastOffset(item.value ?? item.key);
  if (isCollection(item) && item.flow !== true) return lastOffset(item.items.at(-1));
  return isNode(item) ? item.range?.[1] : undefined;
}

/** The start of the next line, or `offset` itself if it directly follows a newline. */
export function nextLine(source: string, offset: number): number {
  if (offset > 0 && source[offset - 1] === "\n") return offset;
  const end = source.indexOf("\n", offset);
  return end < 0 ? source.length : end + 1;
}

/**
 * The offset after an entry of a block-style list or map, and after any comments below it that are
 * indented deeper than `column`, the entries' column.
 */
export function endOfBlock(source: string, item: unknown, column: number): number | undefined {
  const offset = lastOffset(item);
  if (offset === undefined) return undefined;
  const comment = new RegExp(`(?:[ \\t\\r]*\\n)* {${column + 1},}#[^\\n]*(?:\\n|$)`, "y");
  comment.lastIndex = nextLine(source, offset);
  let end = comment.lastIndex;
  while (comment.test(source)) end = comment.lastIndex;
  return end;
}

export function columnAt(source: string, offset: number): number {
  return offset - (source.lastIndexOf("\n", offset - 1) + 1);
}

/** Whether the first list in a document is indented below its key, as in most YAML, or not, as kubectl writes it. */
export function indentsLists(source: string, document: Document): boolean {
  let result = true;
  visit(document, {
    Pair(_, { key, value }) {
      if (!isNode(key) || !key.range || !isSeq(value) || !value.range || value.flow === true)
        return undefined;
      result = columnAt(source, value.range[0]) > columnAt(source, key.range[0]);
      return visit.BREAK;
    },
  });
  return result;
}

/** Strings that need no quotes in any YAML version, except for the reserved `words`. Never matches a number. */
const plain = /^[A-Za-z/][\w./-]*(?:[:@][\w./-]+)*$/;

const words = /^(?:y|n|yes|no|on|off|true|false|null)$/i;

/** Whether the value is a string that block style writes without quotes. */
export function isPlain(value: unknown): value is string {
  return typeof value === "string" && plain.test(value) && !words.test(value);
}

export interface BlockStyle {
  /** Spaces before each line. */
  readonly column: number;
  /** Indent lists below their key. */
  readonly indentSeq: boolean;
  readonly lineEnd: string;
}

/** Data as lines of YAML in block style. */
export function writeBlock(value: unknown, { column, indentSeq, lineEnd }: BlockStyle): string {
  const document = new Document(value, yamlOptions);
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value !== "string" || isPlain(node.value)) return;
      node.type = "QUOTE_DOUBLE";
    },
  });
  const lines = document
    .toString({ ...yamlOptions, indentSeq })
    .trimEnd()
    .split("\n");
  return lines.map((line) => (line === "" ? "" : " ".repeat(column) + line) + lineEnd).join("");
}
