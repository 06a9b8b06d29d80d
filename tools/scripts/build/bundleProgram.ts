import { build, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { rename, rm, writeFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { bundlePage } from "./bundlePage.ts";
import type { BuiltProgram } from "./programs.ts";

/** CommonJS modules bundled into an ES module still call `require` for Node's built-in modules. */
const banner = [
  'import { createRequire as bundleRequire } from "node:module";',
  "const require = bundleRequire(import.meta.url);",
].join("");

/** The oldest Node that runs the programs: `engines` of package.json. */
const oldest = "22.22";

const needed = `stellar-peers needs Node ${oldest} or later (https://nodejs.org)`;

/**
 * The CLI's first lines after `#!/bin/sh`. The first is a shell command that Node treats as a comment: an older Node
 * can't even load a module without an extension, such as a kubectl plugin. The second is for `node cli.js`.
 */
const versionCheck = [
  `":" //; case "$(node --version 2>&1)" in v22.2[2-9].*|v2[3-9].*|v[3-9][0-9].*) exec node "$0" "$@";; esac; echo "error: ${needed}" >&2; exit 2`,
  `if (!/^v(22\\.2[2-9]|2[3-9]|[3-9][0-9])\\./.test(process.version)) { console.error("error: ${needed}"); process.exit(2); }`,
  "",
].join("\n");

/** The esbuild options for one program. Keeps names, so that stack traces are useful without a source map. */
export function bundleOptions(
  program: BuiltProgram,
  version: string,
  outdir: string,
): BuildOptions & { metafile: true } {
  return {
    entryPoints: { [program.name]: program.entry },
    outdir,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node22",
    banner: { js: program.name === "cli" ? `${versionCheck}${banner}` : banner },
    define: {
      BUILD_VERSION: JSON.stringify(version),
      ...(program.name === "cli" && { PAGE_ASSETS: JSON.stringify(bundlePage()) }),
    },
    minifySyntax: true,
    minifyWhitespace: true,
    sourcemap: "linked",
    sourcesContent: false,
    legalComments: "none",
    metafile: true,
    logLevel: "warning",
    plugins: [requiredBuiltins, unreachableModules(program.without), pureClientNode],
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

/** The names that libraries import from each module that a program can omit. */
const used: Readonly<Record<string, readonly string[]>> = {
  undici: ["Agent", "ProxyAgent", "fetch"],
  "socks-proxy-agent": ["SocksProxyAgent"],
  socks: ["SocksClient"],
  hpagent: ["HttpProxyAgent", "HttpsProxyAgent"],
  "openid-client": ["allowInsecureRequests", "discovery", "refreshTokenGrant"],
  "jsonpath-plus": ["JSONPath"],
};

function source(name: string): string {
  const message = `${name} was left out of this bundle, and something needs it after all`;
  const lines = [`function absent() { throw new Error(${JSON.stringify(message)}); }`];
  for (const value of used[name] ?? []) lines.push(`export { absent as ${value} };`);
  return lines.join("\n");
}

/**
 * Replaces each module in `names` with a stub that throws when used. Libraries import these modules for features that
 * our programs don't use, and they would take most of the programs' memory. The build fails if an ES module imports a
 * name that `used` does not list.
 */
function unreachableModules(names: readonly string[]): Plugin {
  const filter = new RegExp(`^(${names.join("|")})$`);
  return {
    name: "unreachable-modules",
    setup(build) {
      build.onResolve({ filter }, ({ path }) => ({ path, namespace: "unreachable", sideEffects: false }));
      build.onLoad({ filter, namespace: "unreachable" }, ({ path }) => ({ contents: source(path) }));
    },
  };
}

/**
 * Bundles a program into `out` and returns esbuild's metafile. Writes a temporary file and renames it, so that a
 * running process never sees a partial bundle.
 */
export async function bundleProgram(program: BuiltProgram, version: string, out: string): Promise<Metafile> {
  const { metafile, outputFiles } = await build({ ...bundleOptions(program, version, out), write: false });
  // Write the source map first, so that no bundle exists without its map.
  for (const { contents, path } of outputFiles.toSorted((a, b) => b.path.length - a.path.length)) {
    const partial = `${path}.partial-${process.pid}`;
    try {
      await writeFile(partial, contents);
      await rename(partial, path);
    } finally {
      await rm(partial, { force: true });
    }
  }
  return metafile;
}
