import type { Metafile, Plugin } from "esbuild";
import { readFile } from "node:fs/promises";

/** KubeConfig, and the modules that only its unused method `makeApiClient` brings along (client-node 2.0.1). */
const kubeConfig =
  /@kubernetes\/client-node\/dist\/(config|gen\/(index|configuration|auth\/auth|http\/isomorphic-fetch))\.js$/;

/** The names through which other code can reach undici from those modules. Every API class uses one of them. */
const ways =
  /\b(createDispatcher|applySecurityAuthentication|makeApiClient|createConfiguration|IsomorphicFetchHttpLibrary)\b/;

const stub = `function absent() { throw new Error("undici is not part of this program"); }
export { absent as Agent, absent as ProxyAgent, absent as fetch };`;

/** Each way to undici in the code that tree shaking kept. */
async function findUses({ inputs, outputs }: Metafile): Promise<readonly string[]> {
  const kept = Object.values(outputs)
    .flatMap((output) => Object.entries(output.inputs))
    .filter(([path, { bytesInOutput }]) => bytesInOutput > 0 && !/^(stub:|builtin:|<)/.test(path))
    .filter(([path]) => !kubeConfig.test(path));
  const uses = kept.map(async ([path]) => {
    if (inputs[path]?.imports.some((one) => one.path === "stub:undici")) return [`${path} imports undici`];
    const [way] = ways.exec(await readFile(path, "utf8")) ?? [];
    return way === undefined ? [] : [`${path} uses ${way}`];
  });
  return (await Promise.all(uses)).flat();
}

/**
 * Leaves out undici, the only module that a bundle lacks. client-node imports it for its API classes, which the
 * programs don't use, and loading it costs each agent several MiB.
 *
 * The build fails if anything could reach it: if another module imports undici, or if bundled code outside KubeConfig
 * uses a name that leads there.
 */
export const withoutUndici: Plugin = {
  name: "without-undici",
  setup(build) {
    build.onResolve({ filter: /^undici(\/|$)/ }, () => ({
      path: "undici",
      namespace: "stub",
      sideEffects: false,
    }));
    build.onLoad({ filter: /.*/, namespace: "stub" }, () => ({ contents: stub }));
    build.onEnd(async ({ metafile }) => ({
      errors: (metafile ? await findUses(metafile) : []).map((use) => ({
        text: `${use}, but the bundles leave undici out: see tools/build/withoutUndici.ts`,
      })),
    }));
  },
};
