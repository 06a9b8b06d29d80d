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
    const { user, system } = process.cpuUsage(this.#own);
    return `${await this.describeWaiting()}; the test itself used ${this.#percent(user + system)}`;
  }

  /** The part that concerns the whole machine. */
  async describeWaiting(): Promise<string> {
    const waited = await readWaited();
    if (waited === undefined || this.#waited === undefined) return "the kernel does not report its load";
    return `a CPU was waited for ${this.#percent(waited - this.#waited)} of the time`;
  }

  #percent(microseconds: number): string {
    return `${Math.round(microseconds / 10 / (performance.now() - this.#since))} %`;
  }
}
