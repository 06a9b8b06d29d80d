import type { MountedMetrics } from "../../../agent/files/MountedList.ts";

/** Metrics of the mounted list that record each count as one line. */
export class RecordedMountedMetrics implements MountedMetrics {
  readonly counted: string[] = [];
  /** Why the currently mounted list is refused. */
  refused: string | undefined;

  listReceived(): void {
    this.counted.push("received");
  }

  listRejected(reason: string): void {
    this.counted.push(`rejected ${reason}`);
  }

  listRefused(reason: string | undefined): void {
    this.refused = reason;
  }

  /** How often this line was counted. */
  times(line: string): number {
    return this.counted.filter((counted) => counted === line).length;
  }
}
