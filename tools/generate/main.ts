/** `npm run generate`: writes all generated files. `--check` writes nothing, and fails if a file is stale. */
import { readFile, writeFile } from "node:fs/promises";
import { generateReport } from "../report/generateReport.ts";
import { readResults, resultsPath } from "../report/Results.ts";
import { generateDefaults } from "./generateDefaults.ts";
import { generateFoldersTable } from "./generateFoldersTable.ts";
import { generateInjectionPolicy } from "./generateInjectionPolicy.ts";
import { generateRights } from "./generateRights.ts";
import { generateSchema } from "./generateSchema.ts";
import { generateSettingsTables } from "./generateSettingsTables.ts";
import { generateValidators } from "./generateValidators.ts";
import { generateValuesTable } from "./generateValuesTable.ts";

const check = process.argv.includes("--check");
const files = [
  ...(await generateValidators()),
  ...(await generateValuesTable()),
  ...(await generateDefaults()),
  ...(await generateInjectionPolicy()),
  ...(await generateRights()),
  ...(await generateFoldersTable()),
  ...(await generateSchema()),
  ...(await generateSettingsTables()),
  ...(await generateReport(await readResults(resultsPath))),
];
for (const { path, source, content } of files) {
  const present = await readFile(path, "utf8").catch(() => undefined);
  if (present === content) continue;
  if (check) {
    console.error(`${path} does not fit ${source}: run npm run generate`);
    process.exitCode = 1;
    continue;
  }
  await writeFile(path, content);
  console.log(`wrote ${path}`);
}
