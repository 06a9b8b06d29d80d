import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";
import { MountedConfigMap } from "../../../testkit/cluster/MountedConfigMap.ts";
import { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { FakeCore } from "../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { fleetAddress } from "../../../testkit/cluster/NumberedValidators.ts";

/** Has the name and address that a NumberedValidators gives it, so that mounted list and API server agree. */
const validator = (index: number) => makeValidator(index, { ip: fleetAddress(index, 0) });

/** Starts each Core when it is first dialed. Adding thousands of Cores to a fake network takes minutes. */
class LazyNetwork extends FakeNetwork {
  readonly unstarted = new Map<string, () => void>();

  override connect(core: CoreModel, address: string): void {
    const start = this.unstarted.get(address);
    this.unstarted.delete(address);
    start?.();
    super.connect(core, address);
  }
}

/** A mounted list that can grow, with a fake Core for the agent and a plain HTTP endpoint for the reloader. */
export class GrowingList {
  /** The agent's validator. */
  readonly own: { readonly name: string; readonly ip: string };
  readonly #mount: MountedConfigMap;
  readonly #core: FakeCore;
  readonly #server: Server;
  readonly #listed: number;
  #reloads = 0;

  private constructor(directory: string, core: FakeCore, listed: number, own: number) {
    this.own = validator(own);
    this.#mount = new MountedConfigMap(directory);
    this.#core = core;
    this.#listed = listed;
    this.#server = createServer((_request, response) => {
      this.#reloads += 1;
      response.end();
    });
  }

  /** Starts with `listed` validators in the list, and `more` that are running but not yet listed. */
  static async open(directory: string, listed: number, more: number, own = 0): Promise<GrowingList> {
    // Only a few Cores are connected at first, so two are enough to close ledgers.
    const network = new LazyNetwork({ quorum: 2 });
    const options = (index: number) => ({
      clock,
      network,
      name: `v${index}`,
      address: validator(index).peerString,
      passphrase: knownPassphrases.get("testnet") ?? "",
      outboundSlots: 500,
    });
    // A member that is not listed or not identified would put the agent on a budget of two dials.
    const core = new FakeCore({ ...options(own), quorumSet: { threshold: 1, members: [`v${own}`] } });
    for (let index = 0; index < listed + more; index += 1)
      if (index !== own)
        network.unstarted.set(options(index).address, () => new CoreModel(options(index)).start());
    await core.start();
    const scene = new GrowingList(directory, core, listed, own);
    scene.#server.listen(0, "127.0.0.1");
    await once(scene.#server, "listening");
    await scene.add(0);
    return scene;
  }

  /** The URL of Core's admin HTTP endpoint. */
  get url(): string {
    return this.#core.url;
  }

  get reloadUrl(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/-/reload`;
  }

  reloads(): number {
    return this.#reloads;
  }

  dials(): number {
    return this.#core.model.requestsFor("/connect").length;
  }

  /** Adds `count` validators to the initial list. */
  async add(count: number): Promise<void> {
    const peers = Array.from({ length: this.#listed + count }, (_, index) => validator(index));
    await this.#mount.write({ ...renderPeers(peers), revision: `1.${count}` });
  }

  /** Resolves once Core has received a connect request. */
  async connected(): Promise<void> {
    await eventually("Core is dialed for", 60_000, () => this.dials() > 0);
  }

  async close(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await this.#core.stop();
  }
}
