import { VirtualClock } from "../../time/VirtualClock.ts";
import { CoreDatabase } from "./CoreDatabase.ts";
import type { CoreVersion } from "./CoreVersion.ts";
import { FakeCore, type FakeCoreOptions } from "./FakeCore.ts";
import { FakeNetwork } from "./FakeNetwork.ts";

/** As in all recordings. */
const passphrase = "sc private lab ; 2026";
const ownPort = 21_625;

export interface RecordedInfo {
  readonly state: string;
  readonly network: string;
  readonly startedOn: string;
  readonly ledger: { readonly num: number; readonly age: number };
  readonly peers: { readonly authenticated_count: number; readonly pending_count: number };
  readonly quorum: {
    readonly node: string;
    readonly qset: { readonly agree?: number; readonly missing?: number };
    readonly transitive?: unknown;
  };
}

/** A small fake network that reproduces the state of a recorded network. */
export class ReplayedNetwork {
  readonly clock = new VirtualClock();
  readonly network: FakeNetwork;
  readonly #version: CoreVersion;
  readonly #cores: FakeCore[] = [];

  constructor(version: CoreVersion, quorum = 2) {
    this.#version = version;
    this.network = new FakeNetwork({ quorum });
  }

  async start(options: Partial<FakeCoreOptions> = {}, port = ownPort): Promise<FakeCore> {
    const { clock, network } = this;
    const core = new FakeCore({
      clock,
      network,
      name: `v${this.#cores.length}`,
      passphrase,
      version: this.#version,
      address: `127.0.0.1:${port}`,
      ...options,
    });
    this.#cores.push(core);
    await core.start();
    return core;
  }

  /** Starts another Core and connects `core` to it. */
  async startPeer(core: FakeCore, port: number, options: Partial<FakeCoreOptions> = {}): Promise<FakeCore> {
    const peer = await this.start(options, port);
    this.network.connect(core.model, `127.0.0.1:${port}`);
    return peer;
  }

  /** A Core in the state of a recorded `/info`, which it reaches by time and peers where possible. */
  async startLike(info: RecordedInfo): Promise<FakeCore> {
    const { ledger, peers, quorum, startedOn } = info;
    this.clock.wallOffset = Date.parse(startedOn) - this.clock.monotonic();
    const closes = quorum.transitive !== undefined && info.state !== "Catching up";
    const lost = closes && peers.authenticated_count === 0 && (quorum.qset.agree ?? 1) > 1;
    const { seconds, waits } = this.#pastOf(info);
    const database = new CoreDatabase();
    database.ledger = closes ? ledger.num - 1 : ledger.num;
    if (ledger.num > 1) database.closedAt = closes ? -5_000 : (seconds - ledger.age) * 1_000;
    const core = await this.start({ database, name: quorum.node, waitsForConsensus: waits });
    const head = closes ? database.ledger : ledger.num + 50;
    await this.#surround(core, lost ? 2 : peers.authenticated_count, head);
    if (closes) await this.#close(core, ledger.num);
    if (lost) await this.#lose(core);
    // If the real Core stalled or replayed ledgers faster than they closed, its ledger is older than the model allows.
    const stale = closes && !lost && ledger.age > 5;
    if (stale) core.model.script = { ledgerAgeSeconds: ledger.age };
    else await this.clock.advance((closes ? ledger.age : seconds) * 1_000);
    for (let index = 0; index < peers.pending_count; index += 1) {
      this.network.addSilent(`192.0.2.${index + 1}:${ownPort}`);
      this.network.connect(core.model, `192.0.2.${index + 1}:${ownPort}`);
    }
    return core;
  }

  /** Seconds since its start, and whether it was started with --wait-for-consensus, as far as `/info` tells. */
  #pastOf({ ledger, startedOn, state }: RecordedInfo): { readonly seconds: number; readonly waits: boolean } {
    const isOld = ledger.age > 1_000_000;
    const sinceStart = isOld ? ledger.age - Date.parse(startedOn) / 1_000 : 35;
    if (state === "Synced!") return { seconds: 0, waits: false };
    if (state === "Connected") return { seconds: 0, waits: true };
    return { seconds: sinceStart, waits: sinceStart < 35 };
  }

  async #surround(core: FakeCore, count: number, head: number): Promise<void> {
    for (let index = 1; index <= count; index += 1) {
      const database = Object.assign(new CoreDatabase(), { ledger: head, closedAt: -1_000 });
      await this.startPeer(core, ownPort + 2 * index, { database, key: `peer-${index}` });
    }
    await this.clock.advance(40);
  }

  async #close(core: FakeCore, ledger: number): Promise<void> {
    for (let waited = 0; core.model.ledger < ledger && waited < 5_000; waited += 10)
      await this.clock.advance(10);
  }

  /** Stops its peers. On loopback a dial to a closed port ends at once, so the table is emptied. */
  async #lose(core: FakeCore): Promise<void> {
    for (const other of this.#cores) if (other !== core) await other.stop();
    this.network.forget(core.model);
  }

  async end(): Promise<void> {
    for (const core of this.#cores) await core.stop();
  }
}
