import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import type { MarkdownDocument } from "./readMarkdown.ts";

/** Names of one kind that the code knows, and where the documentation lists them. */
export interface Catalog {
  /** Title of the section with their table, whose first column has the names in backticks. */
  readonly section: string;
  readonly entries: readonly CatalogEntry[];
}

export interface CatalogEntry {
  readonly name: string;
  /** A value that its row must also contain in backticks, such as its default. */
  readonly value?: string;
}

/** Returns a message for each name that is only in the code or only in the section, and for each wrong default. */
export function checkCatalog(document: MarkdownDocument, { section, entries }: Catalog): readonly string[] {
  const where = `${document.path}, "${section}"`;
  const found = document.sections.find(({ title }) => title === section);
  if (!found) return [`${where}: there is no such section`];
  const rows = new Map(found.rows.flatMap((row) => row.names.map((name) => [name, row.text])));
  const problems: string[] = [];
  for (const { name, value } of entries) {
    const row = rows.get(name);
    rows.delete(name);
    if (row === undefined) problems.push(`${where}: ${name} is missing`);
    else if (value !== undefined && !row.includes(`\`${value}\``))
      problems.push(`${where}: the row of ${name} does not say \`${value}\``);
  }
  return [...problems, ...[...rows.keys()].map((name) => `${where}: the code has no ${name}`)];
}

/** Returns a message for each alert without a section, and for each section about a nonexistent alert. */
export function checkAlerts(
  { path, sections }: MarkdownDocument,
  alerts: readonly string[],
): readonly string[] {
  const titles = sections.map(({ title }) => title);
  const written = titles.filter((title) => /^StellarPeer\w+$/.test(title));
  return [
    ...alerts.filter((name) => !titles.includes(name)).map((name) => `${path}: alert ${name} has no section`),
    ...written
      .filter((name) => !alerts.includes(name))
      .map((name) => `${path}: the chart has no alert ${name}`),
  ];
}

/** Returns a message for each link to a missing file or heading. Does not check external URLs. */
export function checkLinks(documents: readonly MarkdownDocument[], root: string): readonly string[] {
  const byPath = new Map(documents.map((document) => [document.path, document]));
  const problems: string[] = [];
  for (const { path, links } of documents) {
    for (const link of links) {
      if (/^[a-z]+:/.test(link)) continue;
      const [file = "", anchor] = link.split("#");
      const target = file === "" ? path : normalize(join(dirname(path), file));
      if (!existsSync(join(root, target))) problems.push(`${path}: ${link} leads to no file`);
      else if (anchor !== undefined && !byPath.get(target)?.sections.some((one) => one.anchor === anchor))
        problems.push(`${path}: ${link} leads to no heading`);
    }
  }
  return problems;
}
