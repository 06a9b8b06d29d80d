import { readFile, writeFile } from "node:fs/promises";
import type { Surface } from "./Surface.ts";

/** The surfaces of all releases by commit, oldest first. */
export type Releases = ReadonlyMap<string, Surface>;

/** From this release on, a name has this type. Null: it is gone. */
type Change = readonly [release: string, type: string | null];

/** Each name stands once, with the release that added it and those that changed it. */
interface ReleaseRecord {
  readonly releases: readonly string[];
  readonly categories: Readonly<Record<string, Readonly<Record<string, readonly Change[]>>>>;
}

export const recordFile = "test/repo/surface/releases.json";

function surfaceAfter({ categories }: ReleaseRecord, released: readonly string[]): Surface {
  return Object.fromEntries(
    Object.entries(categories).map(([category, names]) => {
      const present = Object.entries(names).flatMap(([name, changes]) => {
        const [, type = null] = changes.findLast(([release]) => released.includes(release)) ?? [];
        return type === null ? [] : [[name, type] as const];
      });
      return [category, Object.fromEntries(present)];
    }),
  );
}

export async function readReleases(): Promise<Releases> {
  const record = JSON.parse(await readFile(recordFile, "utf8")) as ReleaseRecord;
  return new Map(
    record.releases.map((release, index, all) => [release, surfaceAfter(record, all.slice(0, index + 1))]),
  );
}

function keysOf(objects: readonly object[]): readonly string[] {
  return [...new Set(objects.flatMap((object) => Object.keys(object)))].toSorted();
}

function changesOf(releases: Releases, category: string, name: string): readonly Change[] {
  return [...releases]
    .map(([release, surface]): Change => [release, surface[category]?.[name] ?? null])
    .filter(([, type], index, all) => type !== (all[index - 1]?.[1] ?? null));
}

/** Writes one line for each name, so that a release changes only the lines of its own names. */
export async function writeReleases(releases: Releases): Promise<void> {
  const surfaces = [...releases.values()];
  const categories = keysOf(surfaces).map((category) => {
    const lines = keysOf(surfaces.map((surface) => surface[category] ?? {})).map(
      (name) => `      ${JSON.stringify(name)}: ${JSON.stringify(changesOf(releases, category, name))}`,
    );
    return `    ${JSON.stringify(category)}: {\n${lines.join(",\n")}\n    }`;
  });
  const commits = JSON.stringify([...releases.keys()]);
  await writeFile(
    recordFile,
    `{\n  "releases": ${commits},\n  "categories": {\n${categories.join(",\n")}\n  }\n}\n`,
  );
}
