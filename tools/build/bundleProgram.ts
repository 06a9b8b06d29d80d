import { build, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { rename, rm, writeFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { bundlePage } from "./bundlePage.ts";
import { programFrame } from "./programFrame.ts";
import type { BuiltProgram } from "./programs.ts";
import { readHelpTopics } from "./readHelpTopics.ts";
import { withoutUndici } from "./withoutUndici.ts";

/**
 * The esbuild options for one program. Keeps names, so that stack traces are useful without a source map. `home` is the
 * URL of the repository; without it the command line prints no links.
 */
export function bundleOptions(
  program: BuiltProgram,
  version: string,
  outdir: string,
  home?: string,
): BuildOptions & { metafile: true } {
  return {
    entryPoints: { [program.name]: program.entry },
    outdir,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node22",
    banner: { js: programFrame.banner },
    footer: { js: programFrame.footer },
    // The frame allows no import.meta.
    supported: { "import-meta": false },
    logOverride: { "empty-import-meta": "error" },
    define: {
      BUILD_VERSION: JSON.stringify(version),
      ...(program.name === "cli" && {
        PAGE_ASSETS: JSON.stringify(bundlePage()),
        HELP_TOPICS: JSON.stringify(readHelpTopics()),
        BUILD_HOME: home === undefined ? "undefined" : JSON.stringify(home),
      }),
    },
    minifySyntax: true,
    minifyWhitespace: true,
    sourcemap: "linked",
    sourcesContent: false,
    legalComments: "none",
    metafile: true,
    logLevel: "warning",
    plugins: [requiredBuiltins, withoutUndici, pureClientNode],
  };
}

/**
 * Loads Node's built-in modules with `require`. An `import` reads all their exports, including lazy ones: importing
 * `node:http` loads undici (Node 26, BuiltinModule.getESMFacade), 4 MB in each agent.
 */
const requiredBuiltins: Plugin = {
  name: "required-builtins",
  setup(build) {
    build.onResolve({ filter: /^[a-z][a-z0-9_:/]*$/ }, ({ kind, path }) => {
      if (!isBuiltin(path)) return undefined;
      return kind === "import-statement" ? { path, namespace: "builtin" } : { path, external: true };
    });
    build.onLoad({ filter: /.*/, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/**
 * Lets esbuild leave out unused parts of client-node, which does not declare itself free of side effects: its
 * models and typed API classes are 20 to 30 MB of memory in each agent.
 */
const pureClientNode: Plugin = {
  name: "pure-client-node",
  setup(build) {
    build.onResolve({ filter: /^(\.|@kubernetes\/client-node)/ }, async ({ path, pluginData, ...rest }) => {
      if (pluginData === "resolving") return undefined;
      const ours = path.startsWith("@") || rest.importer.includes("@kubernetes/client-node");
      if (!ours) return undefined;
      // Its modules import each other by file name. Resolving thousands through esbuild would dominate the build.
      if (/^\..*\.js$/.test(path)) return { path: join(rest.resolveDir, path), sideEffects: false };
      const { importer, resolveDir, kind, namespace, with: attributes } = rest;
      const options = { importer, resolveDir, kind, namespace, with: attributes, pluginData: "resolving" };
      return { ...(await build.resolve(path, options)), pluginData: undefined, sideEffects: false };
    });
  },
};

/**
 * Bundles a program into `out` and returns esbuild's metafile. Writes a temporary file and renames it, so that a
 * running process never sees a partial bundle.
 */
export async function bundleProgram(
  program: BuiltProgram,
  version: string,
  out: string,
  home?: string,
): Promise<Metafile> {
  const { metafile, outputFiles } = await build({
    ...bundleOptions(program, version, out, home),
    write: false,
  });
  // Write the source map first, so that no bundle exists without its map.
  for (const { contents, path } of outputFiles.toSorted((a, b) => b.path.length - a.path.length)) {
    const partial = `${path}.partial-${process.pid}`;
    try {
      await writeFile(partial, contents, { mode: path.endsWith(".js") ? 0o755 : 0o644 });
      await rename(partial, path);
    } finally {
      await rm(partial, { force: true });
    }
  }
  return metafile;
}
