import type { Metafile } from "esbuild";

export interface BuiltProgram {
  /** `NAME.js` in the output folder. */
  readonly name: string;
  readonly entry: string;
}

export const programs: readonly BuiltProgram[] = [
  { name: "agent", entry: "agent/main.ts" },
  { name: "webhook", entry: "webhook/main.ts" },
  { name: "cli", entry: "cli/main.ts" },
];

const packageOf = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/;

/**
 * The sorted folders of the packages with code in a bundle. Uses esbuild's output metadata, which excludes packages
 * that tree shaking removed.
 */
export function bundledFolders({ outputs }: Pick<Metafile, "outputs">): readonly string[] {
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs));
  const folders = inputs.flatMap(([path, { bytesInOutput }]) =>
    bytesInOutput > 0 ? (packageOf.exec(path)?.[0] ?? []) : [],
  );
  return [...new Set(folders)].toSorted();
}
