import { type Folder, folders } from "./folders.ts";
import { fillPage, type GeneratedFile } from "./GeneratedFile.ts";

function row({ path, holds, mayImport }: Folder): string {
  const allowed = mayImport.map((name) => `\`${name}\``).join(", ");
  return `| \`${path}\` | ${holds} | ${allowed === "" ? "nothing" : allowed} |`;
}

/** The architecture page with its table of folders. Throws if the table's markers are missing. */
export async function generateFoldersTable(): Promise<readonly GeneratedFile[]> {
  const text = ["| folder | holds | may import |", "| --- | --- | --- |", ...folders.map(row)].join("\n");
  return fillPage("ARCHITECTURE.md", [{ name: "folders", source: "tools/generate/folders.ts", text }]);
}
