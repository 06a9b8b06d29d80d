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
