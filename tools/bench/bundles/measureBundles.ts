import { build } from "esbuild";
import { bundleOptions } from "../../build/bundleProgram.ts";
import { type BuiltProgram, programs } from "../../build/programs.ts";
import type { Figure } from "../../report/Figure.ts";

interface BundleSize {
  readonly bytes: number;
  /** The number of modules that contribute code to the bundle. */
  readonly modules: number;
}

/** Bundles a program as `npm run build` does, into memory. */
export async function measureBundle(program: BuiltProgram): Promise<BundleSize> {
  const { metafile } = await build({ ...bundleOptions(program, "0.0.0", "dist"), write: false });
  const output = Object.entries(metafile.outputs).find(([path]) => path.endsWith(".js"))?.[1];
  if (!output) throw new Error(`${program.name} has no output`);
  const modules = Object.values(output.inputs).filter(({ bytesInOutput }) => bytesInOutput > 0).length;
  return { bytes: output.bytes, modules };
}

/** Measures each bundle's size and module count. */
export async function measureBundles(): Promise<readonly Figure[]> {
  const weights = await Promise.all(
    programs.map(async (program) => ({ of: program.name, ...(await measureBundle(program)) })),
  );
  const figure = (of: string, what: string, unit: string, value: number): Figure => {
    return { part: "bundles", what, of, unit, values: [value] };
  };
  return [
    ...weights.map(({ of, bytes }) => figure(of, "size", "KB", bytes / 1e3)),
    ...weights.map(({ of, modules }) => figure(of, "modules", "", modules)),
  ];
}
