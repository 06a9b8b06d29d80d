import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { accessSync, constants } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { Readable, Writable } from "node:stream";

const programs = ["chromium", "chromium-browser", "google-chrome"];

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** The path of this machine's Chromium; undefined where there is none. */
export function findChromium(): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.flatMap((folder) => programs.map((name) => join(folder, name))).find(isExecutable);
}

interface Message {
  readonly id?: number;
  readonly sessionId?: string;
  readonly method?: string;
  readonly params?: Record<string, unknown>;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

interface Call {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** A headless Chromium, controlled with the DevTools protocol over two pipes (`--remote-debugging-pipe`). */
export class Chromium {
  readonly #process: ChildProcess;
  readonly #directory: string;
  readonly #calls = new Map<number, Call>();
  readonly #listeners = new Map<string, (message: Message) => void>();
  #last = 0;

  private constructor(process: ChildProcess, directory: string) {
    this.#process = process;
    this.#directory = directory;
    let rest = "";
    (process.stdio[4] as Readable).setEncoding("utf8").on("data", (text: string) => {
      const messages = `${rest}${text}`.split("\0");
      rest = messages.pop() ?? "";
      for (const message of messages) this.#receive(JSON.parse(message) as Message);
    });
  }

  static async start(path: string): Promise<Chromium> {
    const directory = await mkdtemp(join(tmpdir(), "chromium-"));
    const flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--no-first-run"];
    const child = spawn(path, [...flags, "--remote-debugging-pipe", `--user-data-dir=${directory}`], {
      stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
    });
    const browser = new Chromium(child, directory);
    await browser.call("Browser.getVersion");
    return browser;
  }

  async close(): Promise<void> {
    const exited = once(this.#process, "exit");
    await this.call("Browser.close");
    await exited;
    await rm(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  async call(method: string, params: object = {}, sessionId?: string): Promise<unknown> {
    const id = ++this.#last;
    const answer = new Promise((resolve, reject) => this.#calls.set(id, { resolve, reject }));
    const message = JSON.stringify({ id, method, params, ...(sessionId !== undefined && { sessionId }) });
    (this.#process.stdio[3] as Writable).write(`${message}\0`);
    return answer;
  }

  /** Subscribes to the events of a session's page. */
  listen(sessionId: string, listener: (message: Message) => void): void {
    this.#listeners.set(sessionId, listener);
  }

  #receive(message: Message): void {
    const { error, id, result, sessionId = "" } = message;
    if (id === undefined) {
      this.#listeners.get(sessionId)?.(message);
      return;
    }
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    if (error) call?.reject(new Error(error.message));
    else call?.resolve(result);
  }
}
