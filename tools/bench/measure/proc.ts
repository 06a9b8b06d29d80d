const kibibytesToMb = 1024 / 1e6;

export interface Memory {
  /** In MB (1,000,000 bytes). */
  readonly resident: number;
  readonly anonymous: number;
}

/** Parses /proc/PID/smaps_rollup. Throws if the memory fields are missing, as for a process that has exited. */
export function parseMemory(rollup: string): Memory {
  const field = (name: string): number => {
    const [, digits] = new RegExp(`^${name}:\\s+(\\d+) kB$`, "m").exec(rollup) ?? [];
    if (digits === undefined) throw new Error(`smaps_rollup has no ${name}`);
    return Number(digits) * kibibytesToMb;
  };
  return { resident: field("Rss"), anonymous: field("Anonymous") };
}

/** Milliseconds per Linux clock tick: USER_HZ is 100 on every platform that Node runs on. */
const tick = 10;

/** Parses user plus system CPU time, in milliseconds, from /proc/PID/stat. */
export function parseProcessorTime(stat: string): number {
  // The program's name is in parentheses and may contain anything, including spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const ticks = Number(fields[11]) + Number(fields[12]);
  if (!Number.isFinite(ticks)) throw new Error("stat has no utime and stime");
  return ticks * tick;
}
