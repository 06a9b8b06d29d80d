import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { eventually, patience } from "../time/eventually.ts";
import { freePort } from "./freePort.ts";

async function isOpen(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  return once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** A real SOCKS5 proxy on loopback: the program microsocks. */
export class SocksProxy {
  readonly url: string;
  readonly #child: ChildProcess;
  #log = "";

  private constructor(program: string, port: number) {
    this.url = `socks5://127.0.0.1:${port}`;
    this.#child = spawn(program, ["-i", "127.0.0.1", "-p", String(port)]);
    this.#child.stderr?.on("data", (text: Buffer) => (this.#log += String(text)));
  }

  static async start(program: string): Promise<SocksProxy> {
    const port = await freePort();
    const proxy = new SocksProxy(program, port);
    await eventually("the proxy listens", patience, () => isOpen(port));
    return proxy;
  }

  /** The host of each connection, as the client named it. */
  get asked(): readonly string[] {
    return [...this.#log.matchAll(/connected to (.*):\d+$/gm)].map(([, host = ""]) => host);
  }

  close(): void {
    this.#child.kill();
  }
}
