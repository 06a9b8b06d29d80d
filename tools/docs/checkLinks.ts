import { existsSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import type { MarkdownDocument } from "./readMarkdown.ts";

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
