import type { AgentSettings } from "../../../agent/agentSettings.ts";
import type { AnyPeer } from "../../../lib/contract/Peer.ts";
import { staticPeers } from "../../../lib/contract/settings/staticPeers.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import type { CoreModel, CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { PublicPeers } from "../../../testkit/core/fake/PublicPeers.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { OutsideQuorum } from "./OutsideQuorum.ts";
import type { SimulatedCluster } from "./SimulatedCluster.ts";
import { usualNetwork } from "./SimulatedNetwork.ts";
import { keyOf, type Validator, validatorNames } from "./Validator.ts";

type DropPeers = AgentSettings["dropPeers"];

/** Probability that the usual network has public peers, which fill the Cores' outbound slots. */
const isCrowded = 0.35;

/** Probability that any other world has a quorum outside the cluster. */
const hasOutsideQuorum = 0.35;

/** More than any Core has slots for. */
const publicCount = 11;

const settings: readonly DropPeers[] = ["never", "dead", "auto", "auto", "auto"];

/** How a world's Cores prefer one another. */
const preferences = ["none", "none", "none", "keys", "addresses"] as const;

/** The ClusterIP in front of the validator with this name. */
function serviceAddress(name: string): string {
  return `10.96.0.${validatorNames.indexOf(name) + 1}:11625`;
}

interface PeeringOptions {
  readonly random: SeededRandom;
  readonly cluster: SimulatedCluster;
  readonly clock: Clock;
}

/** A world's public peers, its Cores' slots and preferences, and what its agents may drop. */
export class Peering {
  /** Every agent's static peers: at most one, a public peer. */
  readonly staticPeers: readonly AnyPeer[] = [];
  readonly publicPeers: PublicPeers;
  readonly outside: OutsideQuorum | undefined;
  readonly #random: SeededRandom;
  readonly #cluster: SimulatedCluster;
  readonly #addresses: readonly string[] = [];
  readonly #caller: CoreModel | undefined;
  readonly #slots: number;
  readonly #preference: (typeof preferences)[number];
  /** Undefined if each pod has its own. */
  readonly #dropPeers: DropPeers | undefined;
  readonly #configurations = new WeakMap<Validator, Partial<CoreModelOptions>>();

  constructor({ clock, cluster, random }: PeeringOptions) {
    const { network } = cluster;
    this.#random = random;
    this.#cluster = cluster;
    this.#slots = random.pick([3, 4, 8]);
    this.#preference = random.pick(preferences);
    this.#dropPeers = random.chance(0.2) ? undefined : random.pick(settings);
    this.publicPeers = new PublicPeers({ clock, network, passphrase: usualNetwork.passphrase });
    if (!random.chance(isCrowded)) {
      if (random.chance(hasOutsideQuorum)) this.outside = new OutsideQuorum({ clock, network, random });
      return;
    }
    const inQuorumSet = this.publicPeers.start(random.integer(0, 2), { quorumMember: true });
    const others = this.publicPeers.start(publicCount - inQuorumSet.length);
    this.#addresses = [...inQuorumSet, ...others];
    if (random.chance(0.3)) this.staticPeers = staticPeers().parse(`${usualNetwork.name}=${others[0]}`) ?? [];
    this.publicPeers.start(1, { callsFrom: "198.19.0.1:11625", outboundSlots: 64 });
    this.#caller = this.publicPeers.cores.at(-1);
    for (const name of validatorNames)
      network.route(
        serviceAddress(name),
        () => cluster.validators.find((each) => each.name === name)?.pod?.core.address,
      );
  }

  /** True if this Core competes with public peers for slots. */
  isCrowded({ options }: CoreModel): boolean {
    return (this.#caller ?? this.outside) !== undefined && options.passphrase === usualNetwork.passphrase;
  }

  isStatic({ address }: CoreModel): boolean {
    return this.staticPeers.some(({ peerString }) => peerString === address);
  }

  drawDropPeers(): DropPeers {
    return this.#dropPeers ?? this.#random.pick(settings);
  }

  /** The configuration of a validator's Core. It outlives pods. */
  configure(validator: Validator): Partial<CoreModelOptions> {
    if (validator.network !== usualNetwork) return {};
    if (!this.#caller) return this.outside?.configure(validator) ?? {};
    const configuration = this.#configurations.get(validator) ?? this.#draw(validator);
    this.#configurations.set(validator, configuration);
    return configuration;
  }

  /** A public peer calls each Core. Without an inbound peer, a Core fills only 3 outbound slots. */
  callIn(): void {
    if (!this.#caller) return;
    for (const { pod } of this.#cluster.running())
      if (this.isCrowded(pod.core)) this.#cluster.network.connect(this.#caller, pod.core.address);
  }

  #draw({ name: own }: Validator): Partial<CoreModelOptions> {
    const random = this.#random;
    const names = validatorNames.filter((name) => name !== own);
    const keys = this.#cluster.namespaces.flatMap((namespace) =>
      names.map((name) => keyOf({ namespace, name })),
    );
    const preferredPeers = [
      ...(this.#preference === "addresses" ? names.map(serviceAddress) : []),
      ...(random.chance(0.15) ? this.#addresses.slice(-this.#slots) : []),
    ];
    return {
      knownPeers: this.#addresses,
      outboundSlots: this.#slots,
      ...(this.#preference === "keys" && { preferredKeys: keys }),
      ...(preferredPeers.length > 0 && { preferredPeers }),
      ...(random.chance(0.07) && { preferredOnly: true }),
      ...(random.chance(0.1) && { inboundSlots: 1 }),
      // Another tenant's validator.
      ...(random.chance(0.25) && { quorumMember: false }),
    };
  }
}
