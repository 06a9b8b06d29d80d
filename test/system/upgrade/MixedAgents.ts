import { join } from "node:path";
import { annotations, labels, names } from "../../../lib/contract/names.ts";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import type { Lease } from "../../../lib/kube/election/Lease.ts";
import type { ClusterPod, KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";
import { peersObjects } from "../../../testkit/api/peersObjects.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { Kubelet, type RunningAgent } from "../../../testkit/cluster/Kubelet.ts";
import type { Plane } from "../../../testkit/cluster/planes.ts";
import { LocalFakeCore } from "../../../testkit/core/LocalCore.ts";
import type { Build } from "./releases.ts";
import { SliceController } from "../../../testkit/cluster/SliceController.ts";
import { podOf, runningPod, serviceOf } from "../../../testkit/cluster/workloads.ts";

export const namespace = "validators";

const testnet = { network: "Testnet" };
const harbor = { network: "Custom", customNetworkPassphrase: "Harbor ; 2026" };

/** Two validators on each network, so that each has a peer. */
export const validators = {
  alpha: { spec: testnet, peer: "beta" },
  beta: { spec: testnet, peer: "alpha" },
  gamma: { spec: harbor, peer: "delta" },
  delta: { spec: harbor, peer: "gamma" },
} as const;

export type Name = keyof typeof validators;

export const everyone = Object.keys(validators) as readonly Name[];

function stellarNode(name: Name): KubeObject & { readonly spec: object } {
  const spec = { nodeType: "Validator", ...validators[name].spec };
  return { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata: { namespace, name }, spec };
}

export interface Validator {
  readonly core: LocalFakeCore;
  readonly agent: RunningAgent;
  /** The version of its agent. */
  readonly build: Build;
}

/**
 * Validators whose agents are of different versions, with a Service for each StellarNode. Unlike in a LocalCluster, the
 * test decides when a pod is replaced, and the new pod gets a new address.
 */
export class MixedAgents {
  readonly #plane: Plane;
  readonly #kubelet: Kubelet;
  readonly #slices: SliceController;
  readonly #network = new FakeNetwork({ quorum: 0 });
  readonly #validators = new Map<Name, Validator>();
  readonly #cores = new Set<LocalFakeCore>();
  readonly #ending = new AbortController();
  #running: Promise<unknown> | undefined;
  #addresses = 10;
  /** The bundle of the next agent to start. */
  #program = "";

  constructor(plane: Plane, directory: string) {
    this.#plane = plane;
    this.#slices = new SliceController(plane.api, this.signal);
    const program = (): string => this.#program;
    this.#kubelet = new Kubelet({
      api: plane.api,
      url: plane.url,
      ca: plane.ca,
      namespace,
      directory,
      syncDelay: 200,
      get program() {
        return program();
      },
      podIp: () => this.#ip(),
    });
  }

  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  async start(build: Build): Promise<void> {
    const enabled = { name: namespace, labels: { [labels.injection]: "enabled" } };
    await this.#create({ apiVersion: "v1", kind: "Namespace", metadata: enabled });
    await this.#create({
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: { namespace, name: "default" },
    });
    this.#running = Promise.allSettled([this.#kubelet.run(this.signal)]);
    for (const name of everyone) {
      await this.#create(stellarNode(name));
      await this.#createPod(name, build);
    }
  }

  get(name: Name): Validator {
    const validator = this.#validators.get(name);
    if (!validator) throw new Error(`${name} does not run`);
    return validator;
  }

  /** Replaces the pod. `build` is the version that the webhook injects now. */
  async move(name: Name, build: Build): Promise<void> {
    const { agent, core } = this.get(name);
    const pod = { apiVersion: "v1", kind: "Pod", namespace, name: agent.name };
    await agent.process.stop();
    await core.stop();
    this.#network.remove(core.model);
    await this.#plane.api.delete(pod, { signal: this.signal, gracePeriodSeconds: 0 });
    await this.#createPod(name, build);
  }

  /** Changes only the agent's image: the new agent gets the variables that the pod has. */
  async replaceImage(name: Name, build: Build): Promise<void> {
    const validator = this.get(name);
    await validator.agent.process.stop();
    this.#program = join(build.dist, "agent.js");
    validator.agent.restart();
    this.#validators.set(name, { ...validator, build });
  }

  /** Restarts the leading agent, which releases the Lease, while all others but `name` are paused. */
  async elect(name: Name): Promise<void> {
    const leader = await eventually("an agent leads", longPatience, () => this.leader());
    if (leader === name) return;
    const paused = everyone.filter((other) => other !== name && other !== leader);
    for (const other of paused) this.get(other).agent.process.kill("SIGSTOP");
    try {
      await this.get(leader).agent.process.stop();
      await eventually(`${name} leads`, longPatience, async () => (await this.leader()) === name);
    } finally {
      for (const other of paused) this.get(other).agent.process.kill("SIGCONT");
    }
    await this.replaceImage(leader, this.get(leader).build);
  }

  async leader(): Promise<Name | undefined> {
    const holder = (await this.#plane.api.get<Lease>(peersObjects.lease, this)).spec?.holderIdentity;
    return everyone.find((name) => holder?.endsWith(`/${this.get(name).agent.pod.metadata.uid}`));
  }

  /** Each agent's last warnings and errors. */
  complaints(): readonly string[] {
    return [...this.#validators].flatMap(([name, { agent, build }]) =>
      agent.process.lines
        .filter(({ level }) => level !== "info")
        .slice(-3)
        .map(({ event, msg }) => `${name} (${build.name}): ${event} ${msg}`),
    );
  }

  async close(): Promise<void> {
    this.#ending.abort();
    await this.#kubelet.close();
    await this.#running;
    for (const core of this.#cores) await core.stop();
  }

  #ip(): string {
    return `10.244.0.${this.#addresses}`;
  }

  async #create<T extends KubeObject>(object: T): Promise<T> {
    return this.#plane.api.create(object, this);
  }

  async #createPod(name: Name, build: Build): Promise<void> {
    const { spec } = validators[name];
    this.#addresses += 1;
    this.#program = join(build.dist, "agent.js");
    // The volume outlives the pod. With an empty database, Core would first catch up from an archive.
    const database = this.#validators.get(name)?.core.model.database;
    const core = new LocalFakeCore({
      ...(database && { database }),
      clock: systemClock,
      network: this.#network,
      name,
      address: `${this.#ip()}:11625`,
      passphrase: spec === harbor ? harbor.customNetworkPassphrase : (knownPassphrases.get("testnet") ?? ""),
    });
    this.#cores.add(core);
    await core.start();
    const node = stellarNode(name);
    const pod = podOf(node);
    const ports = {
      [annotations.coreHttpPort]: String(core.port),
      [annotations.healthPort]: String(await freePort()),
    };
    const wanted: ClusterPod = {
      ...pod,
      metadata: { ...pod.metadata, annotations: ports },
      spec: { containers: [], ...pod.spec, nodeName: "node-1" },
    };
    // The API server learns of a changed webhook configuration after a delay.
    await eventually("new pods get an agent", longPatience, async () => {
      const tried = await this.#plane.api.create(wanted, { signal: this.signal, dryRun: true });
      return [...(tried.spec?.containers ?? []), ...(tried.spec?.initContainers ?? [])].some(
        (one) => one.name === names.container,
      );
    });
    const created = await this.#create(wanted);
    await this.#slices.sync(serviceOf(node), [runningPod(created, { ip: this.#ip() })]);
    const agent = await eventually(`the agent of ${name} starts`, longPatience, () =>
      this.#kubelet.agents.get(created.metadata.uid ?? ""),
    );
    this.#validators.set(name, { agent, core, build });
  }
}
