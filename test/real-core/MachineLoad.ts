import { readFile } from "node:fs/promises";

/** Microseconds in which some process waited for a CPU; undefined if the kernel lacks PSI (Linux 4.20). */
async function readWaited(): Promise<number | undefined> {
  const text = await readFile("/proc/pressure/cpu", "utf8").catch(() => "");
  const total = /^some .*total=(\d+)$/m.exec(text)?.[1];
  return total === undefined ? undefined : Number(total);
}

/** How busy the machine and this process are: on a busy machine, slow Cores say nothing about agents. */
export class MachineLoad {
  readonly #since = performance.now();
  readonly #own = process.cpuUsage();
  readonly #waited: number | undefined;

  private constructor(waited: number | undefined) {
    this.#waited = waited;
  }

  static async measure(): Promise<MachineLoad> {
    return new MachineLoad(await readWaited());
  }

  /** Describes the load since `measure` was called. */
  async describe(): Promise<string> {
    const microseconds = (performance.now() - this.#since) * 1_000;
    const percent = (part: number): string => `${Math.round((100 * part) / microseconds)} %`;
    const { user, system } = process.cpuUsage(this.#own);
    const own = `agents and test used ${percent(user + system)}`;
    const waited = await readWaited();
    if (waited === undefined || this.#waited === undefined) return own;
    return `a CPU was waited for ${percent(waited - this.#waited)} of the time; ${own}`;
  }
}
