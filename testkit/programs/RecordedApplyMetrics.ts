import type { ApplyGauges, ApplyMetrics } from "../../agent/apply/ApplyMetrics.ts";

/** Metrics that record each count as one line. */
export class RecordedApplyMetrics implements ApplyMetrics {
  readonly counted: string[] = [];
  /** Milliseconds that each confirmation took. */
  readonly confirmations: number[] = [];
  gauges: ApplyGauges | undefined;

  reloaded(result: string): void {
    this.counted.push(`reloaded ${result}`);
  }

  dialed(result: string): void {
    this.counted.push(`dialed ${result}`);
  }

  dropped(reason: string): void {
    this.counted.push(`dropped ${reason}`);
  }

  confirmed(milliseconds: number): void {
    this.confirmations.push(milliseconds);
  }

  reconciled(gauges: ApplyGauges): void {
    this.gauges = gauges;
  }

  /** How often this line was counted. */
  times(line: string): number {
    return this.counted.filter((counted) => counted === line).length;
  }
}
