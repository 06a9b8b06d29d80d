import { access, constants, mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ManagedProcess } from "./ManagedProcess.ts";

/** Names of a memory cgroup's files in the two versions of cgroups. */
const versions = [
  {
    root: "/sys/fs/cgroup/memory",
    files: { limit: "memory.limit_in_bytes", peak: "memory.max_usage_in_bytes", kills: "memory.oom_control" },
  },
  {
    root: "/sys/fs/cgroup",
    files: { limit: "memory.max", peak: "memory.peak", kills: "memory.events" },
  },
] as const;

type Files = (typeof versions)[number]["files"];

/** A cgroup with a memory limit, like a container's. A process that exceeds the limit is OOM-killed. */
export class MemoryGroup {
  readonly #directory: string;
  readonly #files: Files;

  private constructor(directory: string, files: Files) {
    this.#directory = directory;
    this.#files = files;
  }

  /** Returns undefined if it can't create a cgroup, which requires root and a memory controller. */
  static async open(name: string, limit: number): Promise<MemoryGroup | undefined> {
    for (const { root, files } of versions) {
      const directory = join(root, `${name}-${process.pid}`);
      try {
        await access(root, constants.W_OK);
        await mkdir(directory);
        await writeFile(join(directory, files.limit), String(limit));
        return new MemoryGroup(directory, files);
      } catch {
        await rmdir(directory).catch(() => undefined);
      }
    }
    return undefined;
  }

  /** A process joins the cgroup by writing its PID to this file. */
  get members(): string {
    return join(this.#directory, "cgroup.procs");
  }

  /** Peak usage in bytes. It includes page cache, which the kernel reclaims under memory pressure. */
  async peak(): Promise<number> {
    return Number(await readFile(join(this.#directory, this.#files.peak), "utf8"));
  }

  /** The number of OOM kills. */
  async kills(): Promise<number> {
    const text = await readFile(join(this.#directory, this.#files.kills), "utf8");
    return Number(/^oom_kill (\d+)$/m.exec(text)?.[1] ?? Number.NaN);
  }

  /** Removes the cgroup. Its processes must have exited. */
  async close(): Promise<void> {
    await rmdir(this.#directory);
  }
}

/** A process's peak memory in bytes: its cgroup's peak usage, or else its peak RSS, which includes Node's code. */
export async function peakMemory(process: ManagedProcess, group: MemoryGroup | undefined): Promise<number> {
  if (group) return group.peak();
  const status = await readFile(`/proc/${process.pid}/status`, "utf8");
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1] ?? Number.NaN) * 1024;
}
