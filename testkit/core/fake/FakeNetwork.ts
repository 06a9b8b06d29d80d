import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import { SeededRandom } from "../../time/SeededRandom.ts";
import { Consensus, defaultQuorum } from "./Consensus.ts";
import type {
  CoreModel,
  CoreNetwork,
  FakeConnection,
  FloodCounts,
  PendingConnection,
  QuorumSet,
} from "./CoreModel.ts";
import { Flood } from "./Flood.ts";
import { type Link, Links } from "./Links.ts";
import { Overlay } from "./Overlay.ts";
import { Timeline } from "./Timeline.ts";

export interface FakeNetworkOptions {
  /**
   * The threshold of each passphrase's common quorum set; by default Core's own for a flat set. Members are all Cores
   * that were added, running or not: see `quorumMember`. With 0 each Core closes ledgers alone.
   */
  readonly quorum?: number | ((members: number) => number);
  /** For back-offs and for the order in which Cores dial known peers. */
  readonly random?: Random;
  /** Milliseconds. Recorded: under 48 (b_network, start3). */
  readonly handshake?: number;
}

/**
 * Connections between fake Cores, and the ledgers that they close together. Everything follows from the calls and from
 * the clock of the first Core; there are no timers. A dial succeeds only with a running, reachable Core of the same
 * passphrase. Other dials are pending for 2 s (no answer) or 5 s (silent, or another passphrase). Every 3 s each Core
 * dials the peers that it knows.
 */
export class FakeNetwork implements CoreNetwork {
  readonly #cores = new Map<string, CoreModel>();
  readonly #routes = new Map<string, () => string | undefined>();
  readonly #cut = new Set<CoreModel>();
  readonly #silent = new Set<string>();
  readonly #links = new Links();
  readonly #flood = new Flood(this.#links);
  readonly #timeline = new Timeline(() => this.#consensus.settle());
  readonly #overlay: Overlay;
  readonly #consensus: Consensus;
  #sides: readonly (readonly CoreModel[])[] = [];
  #clock: Clock | undefined;

  constructor({
    quorum = defaultQuorum,
    random = new SeededRandom(1),
    handshake = 40,
  }: FakeNetworkOptions = {}) {
    this.#consensus = new Consensus({
      timeline: this.#timeline,
      links: this.#links,
      flood: this.#flood,
      cores: () => this.#cores.values(),
      quorum: typeof quorum === "number" ? () => quorum : quorum,
    });
    this.#overlay = new Overlay({
      timeline: this.#timeline,
      links: this.#links,
      random,
      handshake,
      at: (caller, address) => this.#at(caller, address),
      onAuthenticated: (link) => this.#flood.greet(link),
      onChange: () => this.#consensus.changed(),
    });
  }

  add(core: CoreModel): void {
    this.#clock ??= core.options.clock;
    this.settle();
    this.#cores.set(core.address, core);
    this.#consensus.coresChanged(core);
  }

  /** Removes the Core from the network and from the quorum set. */
  remove(core: CoreModel): void {
    this.settle();
    if (this.#cores.get(core.address) === core) this.#cores.delete(core.address);
    this.#drop(core);
    this.#consensus.coresChanged(core);
  }

  /** Gives the Core another address, like a pod that is recreated with the same volume. */
  move(core: CoreModel, address: string): void {
    this.remove(core);
    core.address = address;
    this.add(core);
  }

  /**
   * Stops the Core without closing its sockets, as when its node loses power. Its peers keep the dead connections for
   * 68 s, and refuse its key until then.
   */
  vanish(core: CoreModel): void {
    this.settle();
    this.#overlay.vanish(core);
    core.stop();
  }

  /** Forwards an address, such as a ClusterIP or a load balancer's, to the address that `target` returns. */
  route(address: string, target: () => string | undefined): void {
    this.#routes.set(address, target);
  }

  /** The address accepts connections and sends nothing. */
  addSilent(address: string): void {
    this.#silent.add(address);
  }

  /** The Core at this address, running or not, if the network is not cut there. */
  coreAt(address: string): CoreModel | undefined {
    const core = this.#cores.get(this.#routes.get(address)?.() ?? address);
    return core && !this.#cut.has(core) ? core : undefined;
  }

  started(core: CoreModel): void {
    this.#overlay.start(core);
    this.#consensus.changed();
  }

  stopped(core: CoreModel): void {
    this.#drop(core);
    this.#consensus.changed();
  }

  settle(): void {
    if (this.#clock) this.#timeline.run(this.#clock.monotonic());
  }

  connect(core: CoreModel, address: string): void {
    this.settle();
    if (core.running) this.#overlay.dial(core, address);
  }

  connectionsOf(core: CoreModel): readonly FakeConnection[] {
    this.settle();
    return [...this.#links.of(core)]
      .map((link) => connectionOf(core, link))
      .filter((each) => each !== undefined);
  }

  pendingOf(core: CoreModel): readonly PendingConnection[] {
    this.settle();
    return [...this.#links.of(core)]
      .filter(({ authenticatedAt }) => authenticatedAt === undefined)
      .map((link) => this.#pending(core, link));
  }

  /** Breaks the Core's connections and prevents new ones until `heal`. */
  cut(core: CoreModel): void {
    this.settle();
    this.#cut.add(core);
    this.#drop(core);
  }

  heal(core: CoreModel): void {
    this.settle();
    this.#cut.delete(core);
  }

  /** Prevents new connections between the sides, until the returned function is called. */
  partition(...sides: readonly (readonly CoreModel[])[]): () => void {
    this.settle();
    this.#sides = sides;
    return () => void this.partition();
  }

  areSeparated(one: CoreModel, other: CoreModel): boolean {
    return this.#sides.filter((side) => side.includes(one) || side.includes(other)).length > 1;
  }

  /** Ends the connection. Core's tick dials again, unless one side has banned the other. */
  disconnect(core: CoreModel, other: CoreModel): void {
    this.settle();
    for (const link of this.#links.between(core, other)) this.#overlay.drop(link);
  }

  /** Empties the Core's peer table. Its connections stay. */
  forget(core: CoreModel): void {
    this.settle();
    core.database.peers.clear();
  }

  floodOf(core: CoreModel): ReadonlyMap<CoreModel, FloodCounts> {
    this.settle();
    return this.#flood.receivedBy(core, this.#timeline.now);
  }

  quorumSetOf(core: CoreModel): QuorumSet {
    return this.#consensus.sets.of(core);
  }

  /** True if the Core hears enough members of its quorum set, and they hear enough of theirs. */
  hearsQuorum(core: CoreModel): boolean {
    this.settle();
    return this.#consensus.hearsQuorum(core);
  }

  #at(caller: CoreModel, address: string): CoreModel | "silent" | undefined {
    if (this.#silent.has(address)) return "silent";
    const core = this.coreAt(address);
    return core?.running === true && !this.#cut.has(caller) && !this.areSeparated(caller, core)
      ? core
      : undefined;
  }

  #drop(core: CoreModel): void {
    for (const link of this.#links.of(core)) this.#overlay.drop(link);
  }

  #pending(core: CoreModel, { address, begunAt, caller, from, knownAt }: Link): PendingConnection {
    if (caller === core) return { address, direction: "outbound", begunAt };
    const unknown = from.replace(/:\d+$/, ":0");
    const shown = knownAt <= this.#timeline.now ? from : unknown;
    return { address: shown, direction: "inbound", begunAt };
  }
}

function connectionOf(core: CoreModel, link: Link): FakeConnection | undefined {
  const { address, authenticatedAt, begunAt, callee, caller, dead, from } = link;
  if (authenticatedAt === undefined || !callee) return undefined;
  return caller === core
    ? { other: callee, address, direction: "outbound", begunAt, authenticatedAt, dead }
    : { other: caller, address: from, direction: "inbound", begunAt, authenticatedAt, dead };
}
