import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Figure } from "../../report/Figure.ts";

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
async function countAllocations(what: "review" | "look", size: number): Promise<number> {
  const script = join(import.meta.dirname, "main.ts");
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, script, what, String(size)]);
  return Number(stdout);
}

/** On one version of Node these vary by only a byte or two, whatever the machine's load. */
export async function measureAllocations(): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  const common = { part: "allocations", unit: "KB" };
  for (const size of [2, 10, 100]) {
    const values = [(await countAllocations("review", size * 1024)) / 1e3];
    figures.push({ ...common, what: `review of a ${size} KB pod`, of: "webhook", values });
  }
  for (const at of [3, 100]) {
    const values = [(await countAllocations("look", at)) / 1e3];
    figures.push({ ...common, what: "check of Core", of: "agent", at, values });
  }
  return figures;
}
