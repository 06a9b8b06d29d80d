import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { glob, mkdir, open, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { eventually } from "../../time/eventually.ts";
import { runCommand } from "../../process/runCommand.ts";
import type { LocalCore } from "../LocalCore.ts";
import { coreConfiguration, type CoreConfiguration } from "./coreConfiguration.ts";
import { askInfo, CoreRecorder, type CoreState, type RecordedRequest } from "./CoreRecorder.ts";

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
  /** The port on 127.0.0.1 of the proxy that records requests to its admin HTTP. */
  readonly port: number;
  readonly configuration: CoreConfiguration;
  /** Whether config-reloads are accepted in Core's place. */
  readonly acceptsReloads?: boolean;
  /** An address of this machine. */
  readonly host?: string;
}

interface PeerList {
  readonly inbound: readonly { readonly address: string }[] | null;
  readonly outbound: readonly { readonly address: string }[] | null;
}

const running = new Set<ChildProcess>();

process.once("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

/** Milliseconds. Twelve Cores start slowly on two busy CPUs. */
const startWithin = 60_000;

const stopWithin = 10_000;

const file = "stellar-core.cfg";

/** A build without spdlog writes to standard output whatever LOG_FILE_PATH says. */
const logs = ["output", "stellar-core.log"];

/** A real stellar-core process with its own folder. It exits on `stop` or when this process exits. */
export class RealCore implements LocalCore {
  readonly port: number;
  readonly #options: RealCoreOptions;
  readonly #url: string;
  readonly #recorder: CoreRecorder;
  #configuration: CoreConfiguration;
  #child: ChildProcess | undefined;
  #paused = false;
  readonly #crashes: string[] = [];

  private constructor(options: RealCoreOptions) {
    const { acceptsReloads = false, configuration, port } = options;
    const { httpPort } = configuration;
    this.#options = options;
    this.#url = `http://127.0.0.1:${httpPort}`;
    this.#configuration = configuration;
    this.port = port;
    this.#recorder = new CoreRecorder({ port, corePort: httpPort, acceptsReloads });
  }

  /** Writes its configuration and an empty database. */
  static async create(options: RealCoreOptions): Promise<RealCore> {
    const core = new RealCore(options);
    await mkdir(options.directory, { recursive: true });
    await core.#configure();
    await runCommand([options.binary, "--conf", file, "new-db"], { cwd: options.directory });
    return core;
  }

  /** Core listens for peers on all addresses, so validators on one machine need different ports. */
  get address(): string {
    return `${this.#options.host ?? "127.0.0.1"}:${this.peerPort}`;
  }

  get peerPort(): number {
    return this.#configuration.peerPort;
  }

  get publicKey(): string {
    return this.#configuration.identity.publicKey;
  }

  get requests(): readonly RecordedRequest[] {
    return this.#recorder.requests;
  }

  /** The time of the agent's last request, in milliseconds of performance.now(). */
  get askedAt(): number {
    return this.#recorder.askedAt;
  }

  /** True if it is running and not paused. */
  get active(): boolean {
    return this.#child !== undefined && !this.#paused;
  }

  /** Counts Core's log errors about dialing a peer that it already had (OverlayManagerImpl::connectToImpl, v27.1.0). */
  async countRedundantDials(): Promise<number> {
    const { directory } = this.#options;
    const texts = await Promise.all(
      logs.map((log) => readFile(join(directory, log), "utf8").catch(() => "")),
    );
    return texts.join().split("to a node we're already connected to").length - 1;
  }

  /** The exit codes and signals of its unexpected exits. */
  get crashes(): readonly string[] {
    return this.#crashes;
  }

  /** Returns its reported state. Rejects if it does not respond. */
  async info(within = 5_000): Promise<CoreState> {
    return askInfo(this.#url, within);
  }

  async connected(within = 5_000): Promise<readonly string[]> {
    if (!this.#child) return [];
    const answer = await fetch(`${this.#url}/peers`, { signal: AbortSignal.timeout(within) });
    const { authenticated_peers: peers } = (await answer.json()) as {
      readonly authenticated_peers: PeerList;
    };
    return [...(peers.inbound ?? []), ...(peers.outbound ?? [])].map(({ address }) => address);
  }

  /** Resolves once it answers. */
  async start(): Promise<void> {
    await this.stop();
    const { binary, directory } = this.#options;
    const output = await open(join(directory, "output"), "a");
    const child = spawn(binary, ["--conf", file, "run"], {
      cwd: directory,
      stdio: ["ignore", output.fd, output.fd],
    });
    running.add(child);
    child.once("exit", (code, signal) => {
      running.delete(child);
      if (this.#child === child) this.#crashes.push(String(code ?? signal));
    });
    this.#child = child;
    await output.close();
    const met = await eventually("Core answers", startWithin, async () => {
      if (hasEnded(child)) return "its end";
      return (await fetch(`${this.#url}/info`, { signal: AbortSignal.timeout(1_000) })).ok && "an answer";
    });
    if (met === "its end") throw new Error(`Core ended with ${child.exitCode ?? child.signalCode}`);
    await this.#recorder.open();
  }

  /** Sends SIGTERM, then SIGKILL if Core does not exit, as the kubelet does. */
  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    await this.#recorder.close();
    if (!child || hasEnded(child)) return;
    const ended = once(child, "exit");
    child.kill("SIGTERM");
    if (this.#paused) child.kill("SIGCONT");
    this.#paused = false;
    const last = setTimeout(() => child.kill("SIGKILL"), stopWithin);
    await ended;
    clearTimeout(last);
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
    return emptyPeerTable(this.#options.directory);
  }

  /** Changes its configuration, effective at the next start. */
  async reconfigure(change: Partial<CoreConfiguration>): Promise<void> {
    this.#configuration = { ...this.#configuration, ...change };
    await this.#configure();
  }

  async #configure(): Promise<void> {
    const text = coreConfiguration(this.#configuration);
    await writeFile(join(this.#options.directory, file), text, { mode: 0o600 });
  }
}

function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}
