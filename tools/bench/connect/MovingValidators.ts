import { join } from "node:path";
import { setTimeout as pass } from "node:timers/promises";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { loopbackOnly } from "../../../testkit/process/loopbackOnly.ts";
import { readLimits } from "../../../testkit/programs/readLimits.ts";
import { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { FakeCore } from "../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import { Program } from "../measure/Program.ts";
import type { BenchServer } from "../server/openServer.ts";

/** Milliseconds between polls of the fake network. */
const pollInterval = 2;

/** How many agents start at once: the machine has few CPUs. */
const starting = 10;

/** A Core and its agent. */
export interface Validator {
  readonly pod: string;
  readonly core: FakeCore;
  agent: Program;
  /** When its agent last logged each event, in milliseconds since 1970. */
  readonly logged: Map<string, number>;
}

/** The stages of a change in one Core, in seconds after the validator's slice changed. */
export interface Connected {
  /** Its agent saw the new address. */
  readonly seen: number;
  /** The agent asked Core for its connections, and planned. */
  readonly planned: number;
  /** Core received the connect request. */
  readonly dialed: number;
  /** Core had authenticated the validator. */
  readonly authenticated: number;
}

/** The fleet; the validators that move have Cores and no agents, so that no agent's start is counted. */
export class MovingValidators {
  readonly #server: BenchServer;
  readonly #directory: string;
  readonly #network = new FakeNetwork();
  readonly #validators: Validator[] = [];
  readonly #bundle: string;

  constructor(server: BenchServer, directory: string, bundle: string) {
    this.#server = server;
    this.#directory = directory;
    this.#bundle = bundle;
  }

  /** Starts `count` validators with agents and `more` without. Resolves once each Core has all its expected peers. */
  async start(count: number, more: number): Promise<void> {
    const { fleet } = this.#server;
    for (let index = count; index < count + more; index += 1)
      new CoreModel(this.#options(index, fleet.address(index, 0))).start();
    for (let index = 0; index < count; index += 1) {
      const core = new FakeCore(this.#options(index, fleet.address(index, 0)));
      await core.start();
      const logged = new Map<string, number>();
      const agent = await this.#startAgent(index, core.url, logged);
      this.#validators.push({ pod: `v${index}-0`, core, agent, logged });
      await this.#haveLogged("discovery.synced", index + 1 - starting);
    }
    await this.#haveLogged("peers.confirmed", count);
  }

  async #haveLogged(event: string, count: number): Promise<void> {
    await eventually(`${count} agents have logged ${event}`, 600_000, () => {
      return this.#validators.filter(({ logged }) => logged.has(event)).length >= count;
    });
  }

  /** The validator whose agent leads. Rejects if none does within 30 s. */
  async leader(): Promise<Validator> {
    return eventually("an agent leads", 30_000, async () => {
      const options = { signal: AbortSignal.timeout(10_000) };
      const { spec } = await this.#server.api.get<Lease>(peersObjects.lease, options);
      const holder = spec?.holderIdentity?.split("/")[1];
      return this.#validators.find(({ pod }) => pod === holder);
    });
  }

  /** Starts a new agent for a Core whose agent has exited. */
  async restart(validator: Validator): Promise<void> {
    const { core, logged } = validator;
    validator.agent = await this.#startAgent(this.#validators.indexOf(validator), core.url, logged);
  }

  /** From now on the list can't be written. */
  async freezeList(): Promise<void> {
    const options = { signal: AbortSignal.timeout(10_000) };
    await this.#server.api.patch(
      peersObjects.configMap,
      { type: "merge", body: { immutable: true } },
      options,
    );
  }

  /**
   * Moves a validator to its next address. Resolves with the timings once every Core that was connected to it, other
   * than `except`, has reconnected.
   */
  async move(index: number, generation: number, except?: Validator): Promise<readonly Connected[]> {
    const [before, address] = [generation - 1, generation].map(
      (each) => `${this.#server.fleet.address(index, each)}:11625`,
    );
    const waiting = new Set(
      this.#validators.filter((one) => one !== except && this.#connected(one.core).has(before ?? "")),
    );
    if (waiting.size === 0) throw new Error(`no Core is connected to ${before}`);
    new CoreModel(this.#options(index, this.#server.fleet.address(index, generation))).start();
    const began = performance.now();
    await this.#server.fleet.move(index, generation);
    const connected: Connected[] = [];
    while (waiting.size > 0) {
      const now = performance.now();
      if (now - began > 60_000)
        throw new Error(`${waiting.size} Cores are not connected to ${address} after a minute`);
      for (const validator of waiting)
        if (this.#connected(validator.core).has(address ?? "")) {
          waiting.delete(validator);
          connected.push(timesOf(validator, began, now));
        }
      await pass(pollInterval);
    }
    return connected;
  }

  async close(): Promise<void> {
    await Promise.all(this.#validators.map(({ agent }) => agent.stop("SIGKILL")));
    await Promise.all(this.#validators.map(({ core }) => core.stop()));
  }

  #options(index: number, ip: string) {
    const name = `v${index}-${ip}`;
    return {
      clock,
      network: this.#network,
      name,
      // A member that has moved away or is not identified would put the agent on a budget of two dials.
      quorumSet: { threshold: 1, members: [name] },
      address: `${ip}:11625`,
      passphrase: knownPassphrases.get("testnet") ?? "",
      outboundSlots: 100,
      inboundSlots: 200,
    };
  }

  #connected({ model }: FakeCore): ReadonlySet<string> {
    const connections = this.#network.connectionsOf(model);
    return new Set(connections.map(({ other }) => other.options.address));
  }

  async #startAgent(index: number, url: string, logged: Map<string, number>): Promise<Program> {
    const image = await readLimits("agent");
    const environment = {
      ...image.environment,
      KUBECONFIG: this.#server.kubeconfig,
      POD_NAME: `v${index}-0`,
      POD_NAMESPACE: "validators",
      POD_UID: `uid-${index}`,
      POD_IP: this.#server.fleet.address(index, 0),
      CORE_URL: url,
      RELOAD: "connect",
      MAX_DIALED_PEERS: "100",
      PEERS_DIR: join(this.#directory, "none"),
      HEALTH_ADDRESS: `127.0.0.1:${await freePort()}`,
    };
    const agent = new Program(process.execPath, [...image.flags, ...loopbackOnly, this.#bundle], environment);
    agent.onLine((line) => {
      const { event, time } = JSON.parse(line) as { readonly event: string; readonly time: string };
      logged.set(event, Date.parse(time));
    });
    return agent;
  }
}

/** `began` and `authenticated` are `performance.now()` timestamps. */
function timesOf({ core, logged }: Validator, began: number, authenticated: number): Connected {
  const { requests } = core.model;
  const dialed = requests.findLastIndex(({ target }) => target.startsWith("/connect"));
  const planned = requests.findLastIndex(
    ({ target }, index) => index < dialed && target.startsWith("/peers"),
  );
  const since = (moment = Number.NaN): number => (moment - began) / 1_000;
  return {
    seen: since((logged.get("discovery.changed") ?? Number.NaN) - performance.timeOrigin),
    planned: since(requests[planned]?.at),
    dialed: since(requests[dialed]?.at),
    authenticated: since(authenticated),
  };
}
