import { writeSync } from "node:fs";

/** Like fs.writeSync: returns the number of bytes written. */
type WriteBytes = (bytes: Uint8Array) => number;

/**
 * Writes log lines. If a line can't be written, for example because the disk is full, it is dropped and counted; the
 * program continues. A slow reader of a blocking pipe blocks the program.
 */
export class LogOutput {
  readonly #write: WriteBytes;
  readonly #onRecovery: (lost: number) => void;
  #lost = 0;

  /**
   * `onRecovery` is called when writing works again, with the number of lost lines. It is not called within a write.
   */
  constructor(onRecovery: (lost: number) => void, write: WriteBytes = (bytes) => writeSync(1, bytes)) {
    this.#onRecovery = onRecovery;
    this.#write = write;
  }

  write(line: string): void {
    try {
      let left: Uint8Array = Buffer.from(line);
      while (left.length > 0) left = left.subarray(this.#write(left));
    } catch {
      this.#lost += 1;
      return;
    }
    const lost = this.#lost;
    this.#lost = 0;
    if (lost > 0) queueMicrotask(() => this.#onRecovery(lost));
  }
}
