import { type Document, type ErrorCode, parseDocument, type YAMLParseError } from "yaml";
import { type Fields, readRecord } from "../../lib/contract/readFields.ts";
import { CommandError } from "../Command.ts";
import { ManifestError, splitStream, type StreamSlice } from "./splitStream.ts";
import { jsonOptions, plainValue, yamlOptions } from "./yamlOptions.ts";

/** A document of a stream, as it was read. */
export interface ManifestDocument {
  /** With the offsets of all nodes in the part's source. */
  readonly tree: Document;
  /** As plain data that shares nothing. */
  readonly value: unknown;
  readonly format: "yaml" | "json";
}

/** A stretch of a stream. The sources of all parts, one after the other, are the stream. */
export interface ManifestPart {
  readonly source: string;
  /** Of the stream, from 1: where it begins. */
  readonly line: number;
  /** Absent: comments, directives and document ends between documents. */
  readonly document?: ManifestDocument;
}

/** The objects among some values, those in Lists one by one. */
export function flattenLists(values: readonly unknown[]): readonly Fields[] {
  return values.flatMap((value) => {
    const record = readRecord(value);
    if (!record) return [];
    const { kind, items } = record;
    const isList = typeof kind === "string" && kind.endsWith("List") && Array.isArray(items);
    return isList ? flattenLists(items as unknown[]) : [record];
  });
}

/** Mistakes that kubectl lets pass: text that goes on at its key's indent, where YAML asks for more. */
const badIndent: ReadonlySet<ErrorCode> = new Set(["MISSING_CHAR", "MULTILINE_IMPLICIT_KEY", "BAD_INDENT"]);

function describeMistake({ code, message }: YAMLParseError): string {
  const [first = ""] = message.split(/ at line \d+|\n/);
  if (!badIndent.has(code)) return first;
  return `${first} (a text, a list or a map that goes on in the next line must be indented deeper than its key)`;
}

function parseYaml(source: string, line: number): ManifestDocument {
  const tree = parseDocument(source, yamlOptions);
  const [mistake] = tree.errors;
  if (mistake) {
    const inPart = mistake.linePos?.[0].line ?? 1;
    throw new ManifestError(line + inPart - 1, describeMistake(mistake));
  }
  try {
    return { tree, value: plainValue(tree), format: "yaml" };
  } catch (error) {
    const [first = ""] = (error instanceof Error ? error.message : String(error)).split("\n");
    throw new ManifestError(line, first);
  }
}

function parseJson(source: string, line: number): ManifestDocument {
  const tree = parseDocument(source, jsonOptions);
  const [mistake] = tree.errors;
  if (mistake) throw new ManifestError(line, describeMistake(mistake));
  const [, json = source] = /^(?:---[^\n]*\n)?(.*)$/s.exec(source) ?? [];
  return { tree, value: JSON.parse(json), format: "json" };
}

function parseSlice(text: string, { start, end, content }: StreamSlice, line: number): ManifestPart {
  const source = text.slice(start, end);
  if (content === "between") return { source, line };
  const document = content === "json" ? parseJson(source, line) : parseYaml(source, line);
  return { source, line, document };
}

/**
 * Takes a stream of YAML or JSON apart into its documents and what stands between them. `name` is for messages.
 * @throws CommandError with the line of the first mistake.
 */
export function parseManifests(name: string, text: string): readonly ManifestPart[] {
  const parts: ManifestPart[] = [];
  let line = 1;
  try {
    for (const slice of splitStream(text)) {
      const part = parseSlice(text, slice, line);
      parts.push(part);
      line += part.source.split("\n").length - 1;
    }
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error;
    throw new CommandError(`${name}, line ${error.line}: ${error.message}; correct the YAML and try again`);
  }
  return parts;
}
