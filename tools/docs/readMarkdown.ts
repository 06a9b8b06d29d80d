import { glob, readFile } from "node:fs/promises";
import { sep } from "node:path";

/** The links, headings and tables of a Markdown file. */
export interface MarkdownDocument {
  /** Relative to the project's root, with `/` as the separator. */
  readonly path: string;
  /** Its link targets, as written, except those inside code. */
  readonly links: readonly string[];
  readonly sections: readonly MarkdownSection[];
}

/** A heading and its content, up to the next heading of any level. */
export interface MarkdownSection {
  readonly title: string;
  /** The link fragment after `#`. */
  readonly anchor: string;
  readonly rows: readonly TableRow[];
  /** The Markdown below the heading. */
  readonly text: string;
}

interface TableRow {
  /** The names in backticks in the first cell. */
  readonly names: readonly string[];
  /** The whole line. */
  readonly text: string;
}

/** A heading's anchor by GitHub's rule: lowercase, no punctuation, hyphens for spaces. */
function slug(title: string): string {
  return title
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(/\s/g, "-");
}

function uniqueSlug(title: string, taken: Map<string, number>): string {
  const plain = slug(title);
  const count = taken.get(plain) ?? 0;
  taken.set(plain, count + 1);
  return count === 0 ? plain : `${plain}-${count}`;
}

function readRow(line: string): TableRow | undefined {
  if (!line.startsWith("|") || /^\|[\s:|-]+\|$/.test(line)) return undefined;
  const [, first = ""] = line.split(/(?<!\\)\|/);
  return { names: [...first.matchAll(/`([^`]+)`/g)].map(([, name = ""]) => name), text: line };
}

function readLinks(line: string): string[] {
  const prose = line.replaceAll(/`[^`]*`/g, "``");
  return [...prose.matchAll(/\]\(([^()\s]+)\)/g)].map(([, target = ""]) => target);
}

/** Parses a Markdown file, ignoring fenced code blocks. */
export function readMarkdown(path: string, text: string): MarkdownDocument {
  const links: string[] = [];
  const sections: (MarkdownSection & { rows: TableRow[]; text: string })[] = [];
  const taken = new Map<string, number>();
  let fenced = false;
  for (const line of text.split("\n")) {
    if (/^\s*```/.test(line)) fenced = !fenced;
    const title = fenced ? undefined : /^#{1,6}\s+(.*?)\s*$/.exec(line)?.[1];
    const current = sections.at(-1);
    if (current && title === undefined) current.text += `${line}\n`;
    if (fenced) continue;
    links.push(...readLinks(line));
    if (title !== undefined) {
      const plain = title.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1").replaceAll("`", "");
      sections.push({ title: plain, anchor: uniqueSlug(plain, taken), rows: [], text: "" });
    }
    const row = readRow(line);
    if (row) sections.at(-1)?.rows.push(row);
  }
  return { path, links, sections };
}

/** The project's Markdown files, by path. */
export async function readDocuments(): Promise<readonly MarkdownDocument[]> {
  const documents: MarkdownDocument[] = [];
  for await (const path of glob(["*.md", "{charts,docs,examples,tools}/**/*.md"]))
    documents.push(readMarkdown(path.split(sep).join("/"), await readFile(path, "utf8")));
  return documents.toSorted((one, other) => (one.path < other.path ? -1 : 1));
}
