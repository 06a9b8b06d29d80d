import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";

/** USER_HZ, the unit of times in /proc. */
const ticksPerSecond = 100;

/** The user and system time of a process and of its ended children: fields 14 to 17 of proc_pid_stat(5). */
function readTicks(pid: string): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fromThird = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return fromThird.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
  } catch {
    // It has ended, and its parent's figures include it.
    return 0;
  }
}

function readProcessorSeconds(): number {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.reduce((sum, pid) => sum + readTicks(pid), 0) / ticksPerSecond;
}

/** The share of the machine's processors, from 0 to 1, that the processes of this PID namespace use during `wait`. */
export async function measureWorkload(wait: () => Promise<void>): Promise<number> {
  const [used, since] = [readProcessorSeconds(), performance.now()];
  await wait();
  const seconds = (performance.now() - since) / 1_000;
  return (readProcessorSeconds() - used) / seconds / availableParallelism();
}
