import { checkAlerts } from "./checkAlerts.ts";
import { checkCatalog } from "./checkCatalog.ts";
import { checkLinks } from "./checkLinks.ts";
import { readAlerts, readCatalogs } from "./readCatalogs.ts";
import { type MarkdownDocument, readDocuments } from "./readMarkdown.ts";

/**
 * `npm run check:docs`: checks that no link is broken, that the pages' lists of names match the code, and that the
 * troubleshooting page covers each of the chart's alerts.
 */

const documents = await readDocuments();

function page(path: string): MarkdownDocument {
  return documents.find((document) => document.path === path) ?? { path, links: [], sections: [] };
}

const catalogs = await readCatalogs();

const problems = [
  ...checkLinks(documents, process.cwd()),
  ...catalogs.flatMap((catalog) => checkCatalog(page(catalog.page), catalog)),
  ...checkAlerts(page("docs/troubleshooting.md"), await readAlerts()),
];

for (const problem of problems) console.error(problem);

const names = catalogs.reduce((sum, { entries }) => sum + entries.length, 0);

const links = documents.reduce((sum, document) => sum + document.links.length, 0);

if (problems.length === 0)
  console.log(`${documents.length} pages, ${links} links, ${names} names: all right`);

process.exitCode = problems.length === 0 ? 0 : 1;
