import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

/**
 * The young generation is large enough that no garbage collection runs during the count. Optimizing compilers are off,
 * because they eliminate allocations at unpredictable times.
 */
const flags = [
  "--max-semi-space-size=512",
  "--min-semi-space-size=512",
  "--expose-gc",
  "--no-opt",
  "--no-maglev",
];

/**
 * Bytes that are allocated on the heap by the webhook's handler for one `review` of a pod of `size` bytes, or by an agent
 * for one `look` at a Core that is connected to `size` validators.
 */
export async function countAllocations(what: "review" | "look", size: number): Promise<number> {
  const script = join(import.meta.dirname, "main.ts");
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, script, what, String(size)]);
  return Number(stdout);
}
