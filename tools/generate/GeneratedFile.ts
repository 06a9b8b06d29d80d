import { readFile } from "node:fs/promises";
import { format, type FormatConfig } from "oxfmt";

/** A file that is generated from a source file and committed. */
export interface GeneratedFile {
  readonly path: string;
  readonly source: string;
  readonly content: string;
}

/** Runs the formatter on a generated file. */
export async function formatted(path: string, source: string, text: string): Promise<GeneratedFile> {
  const options = JSON.parse(await readFile(".oxfmtrc.json", "utf8")) as FormatConfig;
  const { code, errors } = await format(path, text, options);
  if (errors[0]) throw new Error(`${path}: ${errors[0].message}`);
  return { path, source, content: code };
}

/** A part of a Markdown page that is made from another file. */
interface GeneratedPart {
  /** The part goes between `<!-- NAME: … -->` and `<!-- end of NAME -->`. */
  readonly name: string;
  readonly source: string;
  readonly text: string;
}

/** Returns the page with these parts filled in. Throws if a part's markers are missing. */
export async function fillPage(
  path: string,
  parts: readonly GeneratedPart[],
): Promise<readonly GeneratedFile[]> {
  let page = await readFile(path, "utf8");
  for (const { name, source, text } of parts) {
    const [begin, end] = [
      `<!-- ${name}: written by \`npm run generate\` from ${source} -->`,
      `<!-- end of ${name} -->`,
    ];
    const [from, to] = [page.indexOf(begin), page.indexOf(end)];
    if (from < 0 || to < from) throw new Error(`${path} has no lines "${begin}" and "${end}"`);
    page = `${page.slice(0, from)}${begin}\n\n${text}\n\n${page.slice(to)}`;
  }
  const sources = parts.map(({ source }) => source).join(" or ");
  return [await formatted(path, sources, page)];
}
