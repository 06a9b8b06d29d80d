import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { FakeCore } from "../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import { MountedDirectory } from "../files/MountedDirectory.ts";
import { RunningAgent } from "../../../testkit/programs/RunningAgent.ts";
import type { RunningAgentOptions } from "../../../testkit/programs/RunningAgent.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

const passphrase = "Test SDF Network ; September 2015";

export interface AgentWithFakeCoreOptions {
  /** The scene owns this client and closes it. */
  readonly api: RunningAgentOptions["api"];
  /** The validators' namespace. Defaults to `validators`. */
  readonly namespace?: string;
  /** The label that the EndpointSlices of this scene carry. */
  readonly selector: string;
  /** The number of running validators, listed or not. */
  readonly validators: number;
}

/** A whole agent in real time, with a mounted directory and a fake Core behind HTTP, among other validators. */
export class AgentWithFakeCore {
  readonly #directory: MountedDirectory;
  readonly #core: FakeCore;
  readonly #agent: RunningAgent;

  private constructor(directory: MountedDirectory, core: FakeCore, agent: RunningAgent) {
    this.#directory = directory;
    this.#core = core;
    this.#agent = agent;
  }

  static async open({
    api,
    namespace = "validators",
    selector,
    validators,
  }: AgentWithFakeCoreOptions): Promise<AgentWithFakeCore> {
    // Few Cores are connected at first, so two are enough to close ledgers.
    const network = new FakeNetwork({ quorum: 2 });
    const make = (index: number) => ({
      clock,
      network,
      name: `v${index}`,
      address: makeValidator(index).peerString,
      passphrase,
      outboundSlots: 100,
    });
    const core = new FakeCore(make(1));
    for (let index = 2; index <= validators; index += 1) new CoreModel(make(index)).start();
    await core.start();
    const directory = await MountedDirectory.make();
    const environment = {
      POD_IP: makeValidator(1).ip,
      CORE_URL: core.url,
      PEERS_DIR: directory.path,
      DISCOVERY_SOURCE: "endpointslices",
      DISCOVERY_SELECTOR: selector,
      RELOAD: "connect",
      MAX_DIALED_PEERS: "100",
      DISCOVERY_NAMESPACES: "all",
    };
    const identity = `${namespace}/v1-0/c0ffee`;
    const agent = new RunningAgent({ api, identity, peers: "stellar-system", environment });
    return new AgentWithFakeCore(directory, core, agent);
  }

  /** The kubelet mounts the list of the first `count` validators. */
  async mount(count: number): Promise<void> {
    const peers = Array.from({ length: count }, (_, index) => makeValidator(index + 1));
    await this.#directory.swap({ ...renderPeers(peers), revision: `1.${count}` });
  }

  /** The hash of the peers that Core is connected with. */
  confirmed(): string | undefined {
    return this.#agent.confirmed();
  }

  verdict(): string {
    return this.#agent.verdict();
  }

  async close(): Promise<void> {
    await this.#agent.crash();
    await this.#core.stop();
    await this.#directory.remove();
  }
}
