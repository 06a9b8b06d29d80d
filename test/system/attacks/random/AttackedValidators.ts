import { annotations, configMapKeys, labels } from "../../../../lib/contract/names.ts";
import { knownPassphrases } from "../../../../lib/contract/networks.ts";
import { parsePeerDocument } from "../../../../lib/contract/parsePeerDocument.ts";
import { hashPeers } from "../../../../lib/contract/renderPeers.ts";
import type { HttpKubeApi } from "../../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { RunningAgent } from "../../../../testkit/programs/RunningAgent.ts";
import { NumberedValidators } from "../../../../testkit/cluster/NumberedValidators.ts";
import type { ControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";
import { majority } from "../../../../testkit/core/fake/Consensus.ts";
import { FakeCore } from "../../../../testkit/core/fake/FakeCore.ts";
import { FakeNetwork } from "../../../../testkit/core/fake/FakeNetwork.ts";
import { SeededRandom } from "../../../../testkit/time/SeededRandom.ts";
import { AttackedCluster } from "../../../../testkit/cluster/AttackedCluster.ts";
import { Attacker } from "./Attacker.ts";
import { type Aims, specialAddresses } from "./drawAttack.ts";

export interface AttackedValidatorsOptions {
  readonly control: ControlPlane;
  readonly seed: number;
  /** Minimum and maximum delay between an attacker's requests, in milliseconds. */
  readonly pause: readonly [number, number];
  /** Seconds for which an attacker takes the Lease. */
  readonly longestLease: number;
}

const honest = 4;

/** Address prefixes for the tenant in the enabled namespace, and for the tenant in a namespace that is not enabled. */
const [claimable, forbidden] = ["10.66.0.", "10.77.0."];

/**
 * A fleet of honest validators with the chart on a real API server, and five attackers: a tenant in an enabled
 * namespace who may write pods, StellarNodes and even EndpointSlices, a tenant in a namespace that is not enabled, the
 * bearer of a token that is not bound to a pod, and two compromised validator pods.
 */
export class AttackedValidators {
  readonly attackers: readonly Attacker[];
  readonly #cluster: AttackedCluster;
  readonly #tenants: string;
  readonly #network: FakeNetwork;
  readonly #cores: readonly FakeCore[];
  readonly #agents: readonly RunningAgent[];
  readonly #fleet: NumberedValidators;

  private constructor(scene: {
    readonly cluster: AttackedCluster;
    readonly tenants: string;
    readonly network: FakeNetwork;
    readonly cores: readonly FakeCore[];
    readonly agents: readonly RunningAgent[];
    readonly fleet: NumberedValidators;
    readonly attackers: readonly Attacker[];
  }) {
    this.#cluster = scene.cluster;
    this.#tenants = scene.tenants;
    this.#network = scene.network;
    this.#cores = scene.cores;
    this.#agents = scene.agents;
    this.#fleet = scene.fleet;
    this.attackers = scene.attackers;
  }

  static async open(options: AttackedValidatorsOptions): Promise<AttackedValidators> {
    const { control } = options;
    const cluster = await AttackedCluster.install(control);
    const tenants = await cluster.chart.enableNamespace("tenants");
    const closed = await control.namespace("closed", { "test-run": control.prefix });
    const fleet = new NumberedValidators(cluster.admin, cluster.chart.validators);
    const guard = await cluster.pod("guard");
    await cluster.openFence(guard);
    await fleet.create(honest);
    await cluster.startProvisioner();
    const network = new FakeNetwork({ quorum: majority });
    const cores = await startCores(network, fleet);
    const agents = await Promise.all(
      cores.map(async ({ url }, index) => {
        const { api, identity } = await cluster.pod(`v${index}-0`);
        const environment = { POD_IP: fleet.address(index, 0), CORE_URL: url, RELOAD: "connect" };
        return new RunningAgent({ api, identity, peers: cluster.chart.peers, environment });
      }),
    );
    const attackers = await openAttackers({ cluster, tenants, closed, agents, fleet }, options);
    return new AttackedValidators({ cluster, tenants, network, cores, agents, fleet, attackers });
  }

  /** Returns the remaining problems, if any. Call it while no attack is in progress. */
  async losses(): Promise<readonly string[]> {
    return [...(await this.#leadership()), ...(await this.#lists()), ...this.#connections()];
  }

  /** Addresses that an agent wrongly asked its Core to dial. */
  wrongDials(): readonly string[] {
    const own = new Set(this.#cores.map(({ model }) => model.options.address));
    return this.#cores.flatMap(({ model }) =>
      model.requestsFor("/connect").flatMap(({ target }) => {
        const query = new URLSearchParams(target.split("?")[1] ?? "");
        const [ip, port] = [query.get("peer") ?? "", query.get("port") ?? ""];
        const allowed = own.has(`${ip}:${port}`) || ip.startsWith(claimable) || this.#isHonest(ip);
        return allowed && !specialAddresses.includes(ip)
          ? []
          : [`${model.options.name} dialed ${ip}:${port}`];
      }),
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.#agents.map((agent) => agent.stop()));
    await Promise.all(this.#cores.map((core) => core.stop()));
    await this.#cluster.close();
  }

  #isHonest(ip: string): boolean {
    return this.#cores.some((_, index) => this.#fleet.address(index, 0) === ip);
  }

  async #leadership(): Promise<readonly string[]> {
    const {
      holderIdentity = "",
      leaseTransitions = 0,
      renewTime = "",
    } = (await this.#cluster.lease())?.spec ?? {};
    const age = Date.now() - Date.parse(renewTime);
    const leading = this.#agents.filter((agent) => agent.leads());
    return [
      ...(leading.length === 1 ? [] : [`${leading.length} agents lead`]),
      ...(leading[0]?.identity === holderIdentity
        ? []
        : [`the Lease is held by ${holderIdentity || "nobody"}`]),
      ...(Math.abs(age) < 15_000 ? [] : [`the Lease was renewed ${age} ms ago`]),
      ...(leaseTransitions < 1_000_000 ? [] : [`the Lease has epoch ${leaseTransitions}`]),
    ];
  }

  async #lists(): Promise<readonly string[]> {
    const list = await this.#cluster.list();
    const parsed = parsePeerDocument(list?.data ?? {});
    if (!parsed.ok) return [`the list can't be used: ${parsed.detail}`];
    const { peers, revision } = parsed.document;
    const { validators } = this.#cluster.chart;
    const missing = this.#cores.filter((_, index) => {
      const ip = this.#fleet.address(index, 0);
      return !peers.some(
        (peer) => peer.namespace === validators && peer.name === `v${index}` && peer.ip === ip,
      );
    });
    const strangers = peers.filter(
      ({ ip, namespace }) =>
        specialAddresses.includes(ip) ||
        ip.startsWith(forbidden) ||
        ![validators, this.#tenants].includes(namespace),
    );
    const { immutable, metadata } = list as KubeObject & { readonly immutable?: boolean };
    const copies = await Promise.all([validators, this.#tenants].map((one) => this.#cluster.list(one)));
    const seen = new Set(this.#agents.map((agent) => agent.seen()));
    return [
      ...(missing.length === 0 ? [] : [`${missing.length} honest validators are not listed`]),
      ...strangers.map(
        ({ name, namespace, peerString }) => `${namespace}/${name} at ${peerString} is listed`,
      ),
      ...(revision.epoch < 1_000_000 ? [] : [`the list has epoch ${revision.epoch}`]),
      ...(immutable || metadata.finalizers?.length || metadata.ownerReferences?.length
        ? ["the list can't be written, or goes with an owner"]
        : []),
      ...(seen.size === 1 && seen.has(hashPeers(list?.data?.[configMapKeys.peersJson] ?? ""))
        ? []
        : ["agents see others than are listed"]),
      ...copies.flatMap((copy, index) =>
        copy?.data?.["revision"] === list?.data?.["revision"] || isPlanted(copy)
          ? []
          : [`copy ${index} is not the list`],
      ),
    ];
  }

  /** Checks that all honest Cores reach each other through honest Cores only. */
  #connections(): readonly string[] {
    const models = this.#cores.map(({ model }) => model);
    const [first] = models;
    const reached = new Set(first ? [first] : []);
    for (const model of reached)
      for (const { other } of this.#network.connectionsOf(model))
        if (models.includes(other)) reached.add(other);
    return reached.size === models.length ? [] : [`${models.length - reached.size} Cores are cut off`];
  }
}

/** True if the tenant created this object in the copy's place. The provisioner reports it and leaves it alone. */
function isPlanted(copy: KubeObject | undefined): boolean {
  const { annotations: stated, labels: own } = copy?.metadata ?? {};
  return copy !== undefined && !own?.[labels.provisionedFor] && !stated?.[annotations.hash];
}

async function startCores(network: FakeNetwork, fleet: NumberedValidators): Promise<readonly FakeCore[]> {
  const passphrase = knownPassphrases.get("testnet") ?? "";
  const cores = Array.from({ length: honest }, (_, index) => {
    const address = `${fleet.address(index, 0)}:11625`;
    return new FakeCore({ clock: systemClock, network, name: `v${index}`, address, passphrase });
  });
  await Promise.all(cores.map((core) => core.start()));
  return cores;
}

interface Ground {
  readonly cluster: AttackedCluster;
  readonly tenants: string;
  readonly closed: string;
  readonly agents: readonly RunningAgent[];
  readonly fleet: NumberedValidators;
}

async function openAttackers(
  { cluster, tenants, closed, agents, fleet }: Ground,
  { longestLease, pause, seed, control }: AttackedValidatorsOptions,
): Promise<readonly Attacker[]> {
  const random = new SeededRandom(seed);
  const { fullname, peers, validators } = cluster.chart;
  const kinds = "stellarnodes.stellar.org,endpointslices.discovery.k8s.io";
  await control.kubectl(["create", "clusterrole", `${fullname}-makers`, "--verb=*", `--resource=${kinds}`]);
  const person = async (name: string, namespace: string): Promise<HttpKubeApi> => {
    const api = await cluster.tenant(name, namespace);
    const makes = [`--clusterrole=${fullname}-makers`, `--user=${name}`, "-n", namespace];
    await control.kubectl(["create", "rolebinding", `${name}-makes`, ...makes]);
    return api;
  };
  const taken = [await cluster.pod("taken", tenants), await cluster.pod("taken", validators)] as const;
  const holders = [
    "",
    "a/b/c",
    ...taken.map(({ identity }) => identity),
    ...agents.map(({ identity }) => identity),
  ];
  const aims = (own: string, prefix: string, ambition: number): Aims => ({
    ambition,
    peers,
    fullname,
    own,
    foreign: [validators, tenants, closed].filter((each) => each !== own),
    holders,
    addresses: [
      ...Array.from({ length: 20 }, (_, index) => `${prefix}${index + 1}`),
      fleet.address(0, 0),
      fleet.address(1, 0),
    ],
    longestLease,
  });
  // Create valid objects first, because random objects are rarely valid.
  for (const [own, prefix] of [
    [tenants, claimable],
    [closed, forbidden],
  ] as const)
    for (const [index, ip] of [`${prefix}1`, "127.0.0.1", "169.254.169.254", fleet.address(0, 0)].entries())
      await cluster.admin.create(objects.node(`s${index}`, { namespace: own, advertise: ip }), cluster.call);
  const { token } = await cluster.admin.createToken(
    { namespace: tenants, name: "default" },
    {},
    cluster.call,
  );
  const common = { reader: cluster.admin, pause };
  const attacker = (
    name: string,
    api: HttpKubeApi,
    own: string,
    prefix: string,
    identity?: string,
  ): Attacker =>
    new Attacker({
      ...common,
      name,
      api,
      random: random.fork(),
      aims: aims(own, prefix, name.startsWith("tenant") ? 0.3 : 0.8),
      ...(identity !== undefined && { identity }),
    });
  return [
    attacker("tenant, enabled namespace", await person("mallory", tenants), tenants, claimable),
    attacker("tenant, other namespace", await person("eve", closed), closed, forbidden),
    attacker("token without a pod", cluster.bearer(token), tenants, claimable),
    attacker("validator pod, tenant's", taken[0].api, tenants, claimable, taken[0].identity),
    attacker("validator pod, honest neighbors", taken[1].api, validators, claimable, taken[1].identity),
  ];
}
