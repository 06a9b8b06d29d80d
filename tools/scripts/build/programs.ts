import type { Metafile } from "esbuild";

export interface BuiltProgram {
  /** `NAME.js` in the output folder. */
  readonly name: string;
  readonly entry: string;
  /** Modules of its libraries that this program can't reach; see unreachableModules. */
  readonly without: readonly string[];
}

/**
 * Modules that servers in pods don't need: client-node's proxies and user sign-in, Fastify's schema compilers, tests
 * and plugins, and prom-client's exemplars.
 */
const podless = [
  "undici",
  "socks-proxy-agent",
  "socks",
  "hpagent",
  "openid-client",
  "jsonpath-plus",
  "@fastify/ajv-compiler",
  "@fastify/fast-json-stringify-compiler",
  "light-my-request",
  "semver",
  "@opentelemetry/api",
];

/** The programs to build. People reach a cluster through proxies; pods do not. */
export const programs: readonly BuiltProgram[] = [
  { name: "agent", entry: "agent/main.ts", without: podless },
  { name: "webhook", entry: "webhook/main.ts", without: podless },
  { name: "cli", entry: "cli/main.ts", without: ["undici", "jsonpath-plus", "openid-client"] },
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
