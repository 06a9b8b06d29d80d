import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { glob, mkdir, readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { text } from "node:stream/consumers";
import { eventually } from "../../time/eventually.ts";
import { runCommand } from "../../process/runCommand.ts";
import type { LocalCore } from "../LocalCore.ts";
import { coreConfiguration, type CoreConfiguration } from "./coreConfiguration.ts";
import { CoreRecorder, type CoreState, readState, type RecordedRequest } from "./CoreRecorder.ts";
import { hasEnded, type Host } from "./Host.ts";

/**
 * Empties a stopped Core's peer table, and resolves with the number of peers removed. Since version 26, the table is in
 * a second database, `stellar-misc.db` (Database::getMiscDBName, v27.1.0). Uses whichever database has the table.
 */
export async function emptyPeerTable(directory: string): Promise<number> {
  let forgotten = 0;
  for await (const file of glob(`${directory}/*.db`)) {
    const database = new DatabaseSync(file);
    try {
      const [table] = database
        .prepare("SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = 'peers'")
        .all();
      if (table) forgotten += Number(database.prepare("DELETE FROM peers").run().changes);
    } finally {
      database.close();
    }
  }
  return forgotten;
}

interface RealCoreOptions {
  readonly binary: string;
  /** For its configuration, database and log. */
  readonly directory: string;
  readonly configuration: CoreConfiguration;
  /** Where `start` runs it. */
  readonly host?: Host;
  /** For a Core on this machine: a proxy on 127.0.0.1 that records the requests to its admin HTTP. */
  readonly recorder?: { readonly port: number; readonly acceptsReloads: boolean };
}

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

/** Twelve Cores start slowly on two busy CPUs. */
const startWithinMs = 60_000;

const answerWithinMs = 10_000;

const file = "stellar-core.cfg";

const logFile = "core.log";

/**
 * A real stellar-core's folder, and its process on one host after another. It reads Core's answers without the agent's
 * code, so that a fault there can't hide itself.
 */
export class RealCore implements LocalCore {
  /** The port on which its agent asks it: the recorder's, if there is one. */
  readonly port: number;
  readonly directory: string;
  readonly #binary: string;
  readonly #recorder: CoreRecorder | undefined;
  #configuration: CoreConfiguration;
  #host: Host | undefined;
  #child: ChildProcess | undefined;
  #paused = false;

  private constructor({ binary, configuration, directory, host, recorder }: RealCoreOptions) {
    this.port = recorder?.port ?? configuration.httpPort;
    this.directory = directory;
    this.#binary = binary;
    this.#recorder = recorder && new CoreRecorder({ ...recorder, corePort: configuration.httpPort });
    this.#configuration = configuration;
    this.#host = host;
  }

  /** Writes its configuration and an empty database. */
  static async create(options: RealCoreOptions): Promise<RealCore> {
    const core = new RealCore(options);
    await mkdir(options.directory, { recursive: true });
    await core.reconfigure({});
    await runCommand([options.binary, "--conf", file, "new-db"], { cwd: options.directory });
    return core;
  }

  /** Where it runs, or last did. */
  get host(): Host {
    if (!this.#host) throw new Error("Core has no host yet");
    return this.#host;
  }

  /** Core listens for peers on all addresses, so Cores on one machine need different ports. */
  get address(): string {
    return `${this.host.ip}:${this.peerPort}`;
  }

  get peerPort(): number {
    return this.#configuration.peerPort;
  }

  /** Its node id. */
  get key(): string {
    return this.#configuration.identity.publicKey;
  }

  /** None without a recorder. */
  get requests(): readonly RecordedRequest[] {
    return this.#recorder?.requests ?? [];
  }

  /** The time of the last request to its recorder, in milliseconds of performance.now(). */
  get askedAt(): number {
    return this.#recorder?.askedAt ?? -Infinity;
  }

  /** True if it was started, and neither stopped nor paused. */
  get active(): boolean {
    return this.#child !== undefined && !this.#paused;
  }

  /** Starts its process on this host, and waits for nothing. */
  launch(host: Host): ChildProcess {
    const { directory } = this;
    const flags = this.#configuration.waitsForConsensus ? ["--wait-for-consensus"] : [];
    const command = [this.#binary, "--conf", file, "--console", "run", ...flags];
    this.#host = host;
    this.#child = host.run({ command, directory, log: join(directory, logFile), environment: process.env });
    return this.#child;
  }

  /** Starts or restarts it on its host, and resolves once it answers. Only then does its recorder listen. */
  async start(): Promise<void> {
    await this.stop();
    const child = this.launch(this.host);
    await eventually(
      "Core answers",
      startWithinMs,
      async () => hasEnded(child) || (await this.#ask("/info", 1_000)) !== "",
    );
    if (hasEnded(child)) throw new Error(`Core ended with ${child.exitCode ?? child.signalCode}`);
    await this.#recorder?.open();
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.resume();
    this.#child = undefined;
    await this.#recorder?.close();
    if (child) await this.host.stopPrograms([child]);
  }

  /** SIGSTOP: its sockets stay open, and it does not answer. */
  pause(): void {
    this.#paused = true;
    this.#child?.kill("SIGSTOP");
  }

  resume(): void {
    this.#paused = false;
    this.#child?.kill("SIGCONT");
  }

  /** Empties the stopped Core's peer table, and resolves with the number of peers removed. */
  async forgetPeers(): Promise<number> {
    return emptyPeerTable(this.directory);
  }

  /** Changes its configuration, effective at the next start. */
  async reconfigure(change: Partial<CoreConfiguration>): Promise<void> {
    this.#configuration = { ...this.#configuration, ...change };
    await writeFile(join(this.directory, file), coreConfiguration(this.#configuration), { mode: 0o600 });
  }

  /** The state is empty and the ledger 0 while it is down, boots or does not answer in time. */
  async info(withinMs = answerWithinMs): Promise<CoreState> {
    return readState(await this.#ask("/info", withinMs).catch(() => ""));
  }

  /** None while it is down, boots or does not answer in time. */
  async peers(): Promise<Peers> {
    return readPeers(await this.#ask("/peers?fullkeys=true").catch(() => ""));
  }

  /** Unlike `peers`, it rejects if a started Core does not answer. */
  async connected(withinMs = answerWithinMs): Promise<readonly string[]> {
    if (!this.#child) return [];
    const { inbound, outbound } = readPeers(await this.#ask("/peers", withinMs));
    return [...inbound, ...outbound].map(({ address }) => address);
  }

  /** Whether it shows this Core among its authenticated peers. */
  async hasPeer({ key }: RealCore): Promise<boolean> {
    const { inbound, outbound } = await this.peers();
    return [...inbound, ...outbound].some(({ id }) => id === key);
  }

  async dial(address: string): Promise<void> {
    await this.#ask(`/connect?peer=${address.replace(":", "&port=")}`);
  }

  /** Whether it queues this signed transaction. False while it is down. */
  async submit(envelope: Buffer): Promise<boolean> {
    const blob = encodeURIComponent(envelope.toString("base64"));
    return (await this.#ask(`/tx?blob=${blob}`).catch(() => "")).includes('"PENDING"');
  }

  /** The ledgers on which it saw consensus, by its log (LedgerManagerImpl::valueExternalized, v27.1.0). */
  async agreedLedgers(): Promise<readonly { readonly ledger: number; readonly transactions: number }[]> {
    const pattern = /Got consensus: \[seq=(\d+), prev=\w+, txs=(\d+)/;
    return (await this.logged(pattern)).map((line) => {
      const [, ledger, transactions] = pattern.exec(line) ?? [];
      return { ledger: Number(ledger), transactions: Number(transactions) };
    });
  }

  /** The matching lines of its log, from all its starts. */
  async logged(pattern: RegExp): Promise<readonly string[]> {
    const log = await readFile(join(this.directory, logFile), "utf8").catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      return "";
    });
    return log.split("\n").filter((line) => pattern.test(line));
  }

  /** Counts the peers that it dropped on `/droppeer` (CommandHandler::dropPeer, v27.1.0). */
  async drops(): Promise<number> {
    return (await this.logged(/Dropping peer .*dropped by user/)).length;
  }

  /** Counts its errors about dialing a peer that it already had (OverlayManagerImpl::connectToImpl, v27.1.0). */
  async redundantDials(): Promise<number> {
    return (await this.logged(/to a node we're already connected to/)).length;
  }

  /**
   * The body of its answer to an admin command, past the recorder. Empty if a Core that stops closes the connection.
   */
  async #ask(command: string, withinMs = answerWithinMs): Promise<string> {
    const { httpPort: port, publicHttp } = this.#configuration;
    const host = publicHttp ? this.host.ip : "127.0.0.1";
    const socket = connect({ host, port, signal: AbortSignal.timeout(withinMs) });
    await once(socket, "connect");
    socket.write(`GET ${command} HTTP/1.0\r\n\r\n`);
    const answer = await text(socket);
    return answer.slice(answer.indexOf("\r\n\r\n") + 4);
  }
}

function readPeers(body: string): Peers {
  const { authenticated_peers: peers } = JSON.parse(body || "{}") as PeersAnswer;
  return { inbound: peers?.inbound ?? [], outbound: peers?.outbound ?? [] };
}
