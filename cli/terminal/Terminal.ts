/** The parts of the process that a command can use. */
export interface Terminal {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The path by which this program was started. */
  readonly program?: string | undefined;
  /** All of standard input. */
  readStdin(): Promise<Uint8Array>;
  /** The next line that the user types; empty if the input ends or the signal aborts. */
  readonly readLine?: ((signal: AbortSignal) => Promise<string>) | undefined;
  /** Writes only the result: human-readable text or JSON. */
  stdout(text: string): void;
  /** Writes the input with its additions to standard output, for use as is. */
  passOn(text: string): void;
  stderr(text: string): void;
  /** Clears the screen, if there is one. */
  clear(): void;
  /** Standard output is a terminal. */
  readonly interactive: boolean;
  /** Standard input is a terminal, so child processes can prompt the user. */
  readonly answers: boolean;
  /** Aborts on SIGINT, SIGTERM or SIGHUP. After the first call, such a signal aborts instead of killing the process. */
  interrupted(): AbortSignal;
}
