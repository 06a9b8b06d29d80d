import { findComponents } from "../findComponents.ts";
import type { RecordedRequest } from "../../../../testkit/core/real/CoreRecorder.ts";
import type { LoopbackNetwork } from "./LoopbackNetwork.ts";
import type { ValidatorPod } from "../ValidatorPod.ts";

/** Queries some of a network's validators for their latest state, or for events since a given time. */
export class NetworkView {
  readonly #network: LoopbackNetwork;
  readonly validators: readonly ValidatorPod[];

  constructor(network: LoopbackNetwork, validators: readonly ValidatorPod[] = network.validators) {
    this.#network = network;
    this.validators = validators;
  }

  /** The connected components, from observations after `since`. An unseen validator reports no connections. */
  components(since: number): readonly (readonly string[])[] {
    return findComponents(
      this.validators.map((validator) => ({
        address: validator.core.address,
        connected: this.#network.watch(validator).last(since)?.connected ?? [],
      })),
    );
  }

  /** The number of connected pairs. */
  connections(): number {
    const addresses = new Set(this.validators.map(({ core }) => core.address));
    const ends = this.validators.flatMap((validator) =>
      (this.#network.watch(validator).last()?.connected ?? []).filter((address) => addresses.has(address)),
    );
    return ends.length / 2;
  }

  /** Validators that were connected to all others in their latest observation after `since`. */
  meshed(since: number): readonly ValidatorPod[] {
    const addresses = this.validators.map(({ core }) => core.address);
    return this.validators.filter((validator) => {
      const connected = new Set(this.#network.watch(validator).last(since)?.connected);
      return addresses.every((address) => address === validator.core.address || connected.has(address));
    });
  }

  /** Validators that have closed a ledger that no validator had in its first observation after `since`. */
  closing(since: number): readonly ValidatorPod[] {
    const watches = this.validators.map((validator) => this.#network.watch(validator));
    const before = Math.max(...watches.map((watch) => watch.first(since, () => true)?.ledger ?? Infinity));
    return this.validators.filter(
      (validator) => (this.#network.watch(validator).last(since)?.ledger ?? 0) > before,
    );
  }

  /** Validators whose agents reported a healthy Core after `since`. */
  healthy(since: number): readonly ValidatorPod[] {
    return this.validators.filter(({ log }) => log.about("core.healthy", since).length > 0);
  }

  /** The highest ledger number of any validator. */
  get ledger(): number {
    return Math.max(
      ...this.validators.map((validator) => this.#network.watch(validator).observations.at(-1)?.ledger ?? 0),
    );
  }

  /** The maximum age of any validator's last ledger in observations after `since`, in seconds. */
  oldest(since: number): number {
    const observations = this.validators.flatMap((validator) => this.#network.watch(validator).observations);
    return Math.max(
      ...observations.filter(({ at }) => at >= since).map(({ ledgerAgeSeconds }) => ledgerAgeSeconds),
    );
  }

  /** The validator and the reason for each report of an unhealthy Core after `since`. */
  unhealthy(since: number): readonly string[] {
    return this.validators.flatMap(({ log, name }) =>
      log.about("core.unhealthy", since).map(({ reason }) => `${name}, ${String(reason)}`),
    );
  }

  /** Milliseconds from `since` until an agent published a list; undefined if none has. */
  publishedAfter(since: number): number | undefined {
    const lines = this.validators.flatMap(({ log }) => log.about("peers.published", since));
    return earliest(lines, since);
  }

  /** Milliseconds from `since` until a Core was asked to dial; undefined if none was. */
  dialedAfter(since: number): number | undefined {
    return earliest(this.#requests("/connect", since), since);
  }

  reloads(since: number): number {
    return this.#requests("config-reload", since).length;
  }

  /** Counts dials to `address`, or all dials by default. */
  dials(since: number, address = ""): number {
    const query = address === "" ? "" : `?peer=${address.replace(":", "&port=")}`;
    return this.#requests(`/connect${query}`, since).length;
  }

  #requests(target: string, since: number): readonly RecordedRequest[] {
    return this.validators.flatMap(({ core }) =>
      core.requests.filter((request) => request.at >= since && request.target.includes(target)),
    );
  }
}

function earliest(events: readonly { readonly at: number }[], since: number): number | undefined {
  return events.length === 0 ? undefined : Math.min(...events.map(({ at }) => at)) - since;
}
