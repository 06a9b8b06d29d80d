import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Writes `count` modules that import the test files, each into a suite named after it, and returns their paths. Most
 * files take less time than starting a process for them. `node --test` has either a process for each file, or one for
 * all, in which a file's top-level hooks apply to every other file. Neighbors share a module, because they load and
 * warm up the same code.
 */
export async function shareProcesses(
  files: readonly string[],
  count: number,
  directory: string,
): Promise<readonly string[]> {
  const groups = Map.groupBy(files, (_, index) =>
    join(directory, `group-${Math.floor((index * count) / files.length) + 1}.mjs`),
  );
  for (const [path, members] of groups) {
    const suites = members.map((file) => {
      const url = pathToFileURL(resolve(file)).href;
      return `void suite(${JSON.stringify(file)}, async () => void (await import(${JSON.stringify(url)})));`;
    });
    await writeFile(path, [`import { suite } from "node:test";`, ...suites].join("\n"));
  }
  return [...groups.keys()];
}
