import { readFile, realpath } from "node:fs/promises";
import { join } from "node:path";
import { configMapKeys } from "../../lib/contract/names.ts";

export type MountedFiles = Readonly<Record<string, string | undefined>>;

const attempts = 5;

function isMissing(error: unknown): boolean {
  return (
    error instanceof Error && ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "")
  );
}

async function orMissing<T>(work: Promise<T>): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

async function resolveData(directory: string): Promise<string | undefined> {
  return (await orMissing(realpath(join(directory, "..data")))) ?? (await orMissing(realpath(directory)));
}

/**
 * Reads a consistent pair of `peers.json` and `revision`: it resolves `..data` before and after, and reads again if
 * it moved. The kubelet removes old files only after the swap (Kubernetes 1.37, pkg/volume/util/atomic_writer.go).
 * Without `..data`, the files may be inconsistent. Returns undefined if the directory is missing, has neither file,
 * or moved five times, in which case another event will follow. Rejects with other file system errors, such as
 * EACCES.
 */
export async function readMountedFiles(directory: string): Promise<MountedFiles | undefined> {
  const { peersJson, revision } = configMapKeys;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const resolved = await resolveData(directory);
    if (resolved === undefined) return undefined;
    const [peers, version] = await Promise.all([
      orMissing(readFile(join(resolved, peersJson), "utf8")),
      orMissing(readFile(join(resolved, revision), "utf8")),
    ]);
    if ((await resolveData(directory)) !== resolved) continue;
    return peers === undefined && version === undefined
      ? undefined
      : { [peersJson]: peers, [revision]: version };
  }
  return undefined;
}
