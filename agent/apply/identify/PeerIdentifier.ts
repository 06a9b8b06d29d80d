import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { Random } from "../../../lib/runtime/Random.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { PeerProbe } from "../../core/PeerProbe.ts";
import { PeerProbes } from "../../core/PeerProbes.ts";
import type { Answer, Question } from "../../core/Question.ts";
import { type Exclusions, isSameExclusions, type Peering } from "../choose/assessPeering.ts";
import type { CoreObservation } from "../observe/observeCore.ts";
import type { PeerTarget } from "./PeerTarget.ts";
import { PeerTargets } from "./PeerTargets.ts";
import { needsRoom } from "./quorumNeed.ts";
import { Roster, type RosterView } from "./Roster.ts";
import { type StaleConnection, StaleConnections } from "./StaleConnections.ts";
import { type SilentPeer, UncertainPeers } from "./UncertainPeers.ts";

/** Who is at the chosen addresses and behind Core's connections. */
export interface Identities {
  /** The peers that are planned or may be connected; empty if Core's connections are unknown. */
  readonly targets: readonly PeerTarget[];
  readonly stale: readonly StaleConnection[];
  readonly roster: RosterView;
  /** Who answers at the addresses of the last `seek`. */
  readonly outsiders: ReadonlyMap<string, Answer>;
  /** Core's own node id, if known. */
  readonly nodeId: string | undefined;
}

interface PeerIdentifierOptions {
  readonly probe: PeerProbe;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: Pick<AgentSettings, "pod" | "coreUrl" | "corePeerPort" | "loopbackPeers" | "reload">;
  /** Called when an answer changes. */
  readonly onChange: () => void;
}

const noAddresses: ReadonlyMap<string, string> = new Map();

/**
 * Finds out who is at an address: its IPs, its node id and its network. A reconcile never waits for DNS or another
 * Core. It gets the cached answers, the missing ones are looked up in the background, and `onChange` triggers the next
 * reconcile.
 */
export class PeerIdentifier {
  readonly #onChange: () => void;
  readonly #probes: PeerProbes;
  readonly #targets: PeerTargets;
  readonly #uncertain: UncertainPeers;
  readonly #stale: StaleConnections;
  readonly #roster: Roster;
  #nodeId: string | undefined;
  #sought: readonly Question[] = [];

  constructor(options: PeerIdentifierOptions) {
    this.#onChange = options.onChange;
    const probes = new PeerProbes(options);
    this.#probes = probes;
    this.#targets = new PeerTargets({ ...options, probes });
    this.#uncertain = new UncertainPeers(probes);
    this.#roster = new Roster({ ...options, probes });
    this.#stale = new StaleConnections({ ...options, probes });
  }

  /** Runs the lookups until the signal aborts. */
  run(signal: AbortSignal): Promise<void> {
    return this.#probes.run(signal);
  }

  /**
   * Matches Core's connections with the peers, and starts the lookups that this leaves open. `unreached` has the
   * addresses that Core failed to connect to.
   */
  identify(peering: Peering, core: CoreObservation, unreached: ReadonlySet<string>): Identities {
    const { basis, chosen, entriesAt, obstacle, others, uncertain } = peering;
    const passphrase = basis?.passphrase ?? "";
    const podAddresses = chosen?.podAddresses ?? noAddresses;
    const listing = { listed: chosen?.peers ?? others, others, entriesAt, podAddresses, passphrase };
    if (obstacle) this.#stale.pause(listing);
    else this.#stale.update(core.connections, listing);
    const stale = this.#stale.current;
    const roster = this.#roster.update(peering, core);
    const outsiders = new Map(this.#sought.map((each) => [each.address, this.#probes.get("outside", each)]));
    if (!core.peers?.ok) return { targets: [], stale, roster, outsiders, nodeId: this.nodeId };

    const connections = core.connections.filter(
      (each) => !stale.some(({ connection }) => connection === each),
    );
    const query = { ...listing, connections, unreached };
    const planned = new Set(roster.planned.map(({ peerString }) => peerString));
    const found = this.#targets.update({ ...query, planned });
    this.#nodeId = this.#targets.nodeId(passphrase);
    const targets = this.#uncertain.admit({
      ...query,
      uncertain,
      targets: found,
      isEager: needsRoom(roster.need),
    });
    this.#stale.remember(targets, listing);
    // An excluded address may have a new owner, which changes the plan.
    if (basis && !isSameExclusions(basis.excluded, this.excluded())) this.#onChange();
    return { targets, stale, roster, outsiders, nodeId: this.nodeId };
  }

  /** Starts to ask who is at these addresses outside the list, and stops asking at others. */
  seek(addresses: readonly string[], { basis }: Peering): void {
    this.#sought = addresses.map((address) => ({ address, passphrases: [basis?.passphrase ?? ""] }));
    this.#probes.want("outside", this.#sought);
  }

  /** Core's own node id. The agent asks for it only while a planned peer is unreached. */
  get nodeId(): string | undefined {
    return this.#nodeId;
  }

  /** The peers of an unknown network that the plan must leave out. */
  excluded(): Exclusions {
    return this.#uncertain.excluded();
  }

  /** The peers of an unknown network whose Cores have never answered. */
  silent(): readonly SilentPeer[] {
    return this.#uncertain.silent();
  }
}
