/** `npm run generate`: writes all generated files. `--check` writes nothing, and fails if a file is stale. */
import { readFile, writeFile } from "node:fs/promises";
import { generateReport } from "../report/generateReport.ts";
import { readResults, resultsPath } from "../report/Results.ts";
import type { GeneratedFile } from "./GeneratedFile.ts";
import { generateDefaults } from "./generateDefaults.ts";
import { generateFoldersTable } from "./generateFoldersTable.ts";
import { generateInjectionPolicy } from "./generateInjectionPolicy.ts";
import { generateRights } from "./generateRights.ts";
import { generateSchema } from "./generateSchema.ts";
import { generateSettingsTables } from "./generateSettingsTables.ts";
import { generateStatusSchema } from "./generateStatusSchema.ts";
import { generateValidators } from "./generateValidators.ts";
import { generateValuesTable } from "./generateValuesTable.ts";

const check = process.argv.includes("--check");

/** In this order, because a generator may read what an earlier one wrote. */
const generators = [
  generateStatusSchema,
  generateValidators,
  generateValuesTable,
  generateDefaults,
  generateInjectionPolicy,
  generateRights,
  generateFoldersTable,
  generateSchema,
  generateSettingsTables,
  async () => generateReport(await readResults(resultsPath)),
];

async function update({ content, path, source }: GeneratedFile): Promise<void> {
  const present = await readFile(path, "utf8").catch(() => undefined);
  if (present === content) return;
  if (check) {
    console.error(`${path} does not fit ${source}: run npm run generate`);
    process.exitCode = 1;
    return;
  }
  await writeFile(path, content);
  console.log(`wrote ${path}`);
}

for (const generate of generators) for (const file of await generate()) await update(file);
