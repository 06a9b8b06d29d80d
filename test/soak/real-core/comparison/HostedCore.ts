import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import {
  type CoreConfiguration,
  coreConfiguration,
} from "../../../../testkit/core/real/coreConfiguration.ts";
import { runCommand } from "../../../../testkit/process/runCommand.ts";
import type { Host } from "./Host.ts";

export const peerPort = 11_625;

const httpPort = 11_626;

export type CoreSettings = Omit<CoreConfiguration, "httpPort" | "peerPort">;

interface Peer {
  readonly id: string;
  readonly address: string;
}

/** Authenticated peers. */
export interface Peers {
  readonly inbound: readonly Peer[];
  readonly outbound: readonly Peer[];
}

interface PeersAnswer {
  readonly authenticated_peers?: Record<keyof Peers, readonly Peer[] | null>;
}

interface InfoAnswer {
  readonly info?: { readonly state: string; readonly ledger: { readonly num: number } };
}

const file = "stellar-core.cfg";

/**
 * A real Core's folder, and its process on one host after another. It reads Core's answers without the agent's code,
 * so that a fault there can't hide itself.
 */
export class HostedCore {
  readonly key: string;
  readonly #binary: string;
  readonly #directory: string;
  #host: Host | undefined;

  private constructor(binary: string, directory: string, key: string) {
    this.#binary = binary;
    this.#directory = directory;
    this.key = key;
  }

  /** Writes its configuration and an empty database. */
  static async create(binary: string, directory: string, settings: CoreSettings): Promise<HostedCore> {
    await mkdir(directory, { recursive: true });
    const configuration = coreConfiguration({ ...settings, httpPort, peerPort, publicHttp: true });
    await writeFile(join(directory, file), configuration, { mode: 0o600 });
    await runCommand([binary, "--conf", file, "new-db"], { cwd: directory });
    return new HostedCore(binary, directory, settings.identity.publicKey);
  }

  /** Where it runs, or last did. */
  get ip(): string {
    if (!this.#host) throw new Error("Core has not started");
    return this.#host.ip;
  }

  /** Where it listens for peers, or last did. */
  get address(): string {
    return `${this.ip}:${peerPort}`;
  }

  start(host: Host): void {
    this.#host = host;
    const command = [this.#binary, "--conf", file, "--console", "run"];
    host.run({ command, directory: this.#directory, log: join(this.#directory, "core.log") });
  }

  /** The body of its answer to an admin command. Rejects if there is none within ten seconds. */
  async ask(command: string): Promise<string> {
    const socket = connect({ host: this.ip, port: httpPort, signal: AbortSignal.timeout(10_000) });
    await once(socket, "connect");
    socket.write(`GET ${command} HTTP/1.0\r\n\r\n`);
    const answer = await text(socket);
    return answer.slice(answer.indexOf("\r\n\r\n") + 4);
  }

  /** None while it is down or boots. */
  async peers(): Promise<Peers> {
    const { authenticated_peers: peers } = await this.#read<PeersAnswer>("/peers?fullkeys=true");
    return { inbound: peers?.inbound ?? [], outbound: peers?.outbound ?? [] };
  }

  /** Whether it shows this Core among its authenticated peers. */
  async hasPeer({ key }: HostedCore): Promise<boolean> {
    const { inbound, outbound } = await this.peers();
    return [...inbound, ...outbound].some(({ id }) => id === key);
  }

  /** The state is empty and the ledger 0 while it is down or boots. */
  async info(): Promise<{ readonly state: string; readonly ledger: number }> {
    const { info } = await this.#read<InfoAnswer>("/info");
    return { state: info?.state ?? "", ledger: info?.ledger.num ?? 0 };
  }

  async dial(address: string): Promise<void> {
    await this.ask(`/connect?peer=${address.replace(":", "&port=")}`);
  }

  /** The matching lines of its log, from all its starts. */
  async logged(pattern: RegExp): Promise<readonly string[]> {
    const log = await readFile(join(this.#directory, "core.log"), "utf8");
    return log.split("\n").filter((line) => pattern.test(line));
  }

  /** Counts the peers that it dropped on `/droppeer` (CommandHandler::dropPeer, v27.1.0). */
  async drops(): Promise<number> {
    return (await this.logged(/Dropping peer .*dropped by user/)).length;
  }

  async #read<T>(command: string): Promise<Partial<T>> {
    // A Core that stops may close the connection without an answer.
    return JSON.parse((await this.ask(command).catch(() => "")) || "{}") as Partial<T>;
  }
}
