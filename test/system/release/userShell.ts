import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";

/** The environment of a user's shell: without what `npm run` adds, such as this checkout's tools in PATH. */
export const userEnvironment: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_TEST_)/.test(name))),
  PATH: (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((folder) => !folder.includes("node_modules"))
    .join(delimiter),
  // What `npm ci` has just downloaded needs no second request, and no audit.
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
};

/** A user's environment with these folders first in PATH, and a `node` that is too old and runs nothing. */
export async function withOldNode(
  scratch: string,
  ...folders: readonly string[]
): Promise<NodeJS.ProcessEnv> {
  const old = join(scratch, "old-node");
  await mkdir(old, { recursive: true });
  await writeFile(join(old, "node"), "#!/bin/sh\necho v20.20.2\n", { mode: 0o755 });
  return { ...userEnvironment, PATH: [old, ...folders, userEnvironment["PATH"]].join(delimiter) };
}
