import { dirname, join } from "node:path";
import type { SourceModule } from "./readModule.ts";

/** Each import cycle as a chain of paths. Imports of types count. */
export function findCycles(all: readonly Pick<SourceModule, "path" | "imports">[]): readonly string[] {
  const unvisited = new Map(all.map(({ path, imports }) => [path, imports]));
  const visit = (path: string, chain: readonly string[]): string[] => {
    if (chain.includes(path)) return [[...chain.slice(chain.indexOf(path)), path].join(" > ")];
    const imports = unvisited.get(path) ?? [];
    unvisited.delete(path);
    return imports.flatMap((name) => visit(join(dirname(path), name), [...chain, path]));
  };
  return all.flatMap(({ path }) => visit(path, []));
}
