import { OtherNetworkError } from "../../../agent/core/askNodeId.ts";
import type { PeerProbe } from "../../../agent/core/PeerProbe.ts";
import type { CoreModel } from "./CoreModel.ts";
import type { FakeNetwork } from "./FakeNetwork.ts";

/** Milliseconds until a Core of another network has closed both connections; see askNodeId. */
const refusal = 10_250;

/** Probes the Cores of a FakeNetwork. The test sets how names resolve. */
export class ModelProbe implements PeerProbe {
  readonly names = new Map<string, readonly string[]>();
  /** The queries, in order. */
  readonly asked: string[] = [];
  /** When each call began, in monotonic milliseconds. */
  readonly calls: number[] = [];
  readonly #network: FakeNetwork;
  readonly #own: CoreModel;

  /** `own`: the Core on this pod's loopback address. */
  constructor(network: FakeNetwork, own: CoreModel) {
    this.#network = network;
    this.#own = own;
  }

  async resolve(host: string): Promise<readonly string[]> {
    this.asked.push(host);
    const found = this.names.get(host);
    if (!found) throw new Error(`getaddrinfo ENOTFOUND ${host}`);
    return found;
  }

  async identify(address: string, passphrase: string, signal: AbortSignal): Promise<string> {
    this.asked.push(address);
    const core = address.startsWith("127.") ? this.#own : this.#network.coreAt(address);
    if (core?.running !== true || this.#network.areSeparated(this.#own, core))
      throw new Error(`connect ECONNREFUSED ${address}`);
    if (core.passphrase === passphrase) return core.key;
    await this.#own.options.clock.sleep(refusal, signal);
    throw new OtherNetworkError();
  }

  async call(address: string, _passphrase: string, signal: AbortSignal): Promise<readonly string[]> {
    const core = this.#own;
    this.calls.push(core.options.clock.monotonic());
    if (!core.running) throw new Error(`connect ECONNREFUSED ${address}`);
    const change = (by: number): void => {
      core.settle();
      if (core.options.preferredOnly !== true && core.inboundSlots > 0) core.guests += by;
    };
    change(1);
    signal.addEventListener("abort", () => change(-1), { once: true });
    return core.database.peers.told();
  }
}
