import { hasColors, paint } from "./colors.ts";
import type { Terminal } from "./Terminal.ts";
import { visibleText } from "./visibleText.ts";

/**
 * A terminal that escapes control characters, so text from a cluster, a manifest or an agent can't move the cursor, set
 * the title or hide output.
 */
export class VisibleTerminal implements Terminal {
  readonly #terminal: Terminal;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  get environment(): Terminal["environment"] {
    return this.#terminal.environment;
  }

  get program(): Terminal["program"] {
    return this.#terminal.program;
  }

  get readLine(): Terminal["readLine"] {
    return this.#terminal.readLine;
  }

  get answers(): boolean {
    return this.#terminal.answers;
  }

  get interactive(): boolean {
    return this.#terminal.interactive;
  }

  readStdin(): Promise<Uint8Array> {
    return this.#terminal.readStdin();
  }

  stdout(text: string): void {
    const visible = visibleText(text);
    this.#terminal.stdout(hasColors(this) ? paint(visible) : visible);
  }

  stderr(text: string): void {
    this.#terminal.stderr(visibleText(text));
  }

  passOn(text: string): void {
    this.#terminal.passOn(this.interactive ? visibleText(text) : text);
  }

  clear(): void {
    this.#terminal.clear();
  }

  interrupted(): AbortSignal {
    return this.#terminal.interrupted();
  }
}
