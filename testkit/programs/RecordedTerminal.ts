import type { Terminal } from "../../cli/terminal/Terminal.ts";

/** A terminal in memory. */
export class RecordedTerminal implements Terminal {
  readonly environment: Readonly<Record<string, string | undefined>>;
  interactive = false;
  readonly answers = false;
  readonly interruption = new AbortController();
  output = "";
  remarks = "";
  readonly #input: string;

  constructor(input = "", environment: Readonly<Record<string, string | undefined>> = {}) {
    this.#input = input;
    this.environment = environment;
  }

  readStdin(): Promise<Uint8Array> {
    return Promise.resolve(Buffer.from(this.#input));
  }

  stdout(text: string): void {
    this.output += text;
  }

  passOn(text: string): void {
    this.output += text;
  }

  clear(): void {
    this.output += "(an empty screen)\n";
  }

  interrupted(): AbortSignal {
    return this.interruption.signal;
  }

  stderr(text: string): void {
    this.remarks += text;
  }
}
