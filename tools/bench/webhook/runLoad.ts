import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** The results of one load generator run, excluding its warm-up. */
export interface LoadResult {
  readonly callsPerSecond: number;
  /** Includes the warm-up calls. */
  readonly allCalls: number;
  /** Milliseconds from the first byte of a request to the last byte of its response. */
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  /** The fraction of one CPU that the generator used. Near 1, the generator is the bottleneck. */
  readonly busy: number;
}

const program = fileURLToPath(new URL("load/main.ts", import.meta.url));

interface Load {
  readonly port: number;
  readonly path: string;
  /** Files with the CA in PEM, and with the review. */
  readonly ca: string;
  readonly body: string;
  readonly connections: number;
  readonly warm: number;
  readonly seconds: number;
}

/** Puts a webhook under load from a separate process. Rejects if a response differs from the first. */
export async function runLoad(load: Load): Promise<LoadResult> {
  const args = Object.entries(load).map(([name, value]) => `--${name}=${value}`);
  const options = { timeout: Math.ceil(load.warm + load.seconds + 120) * 1000 };
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...args], options);
  return JSON.parse(stdout) as LoadResult;
}
