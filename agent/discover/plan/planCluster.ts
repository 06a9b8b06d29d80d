import { isHelperOf } from "../../../lib/contract/operatorHelpers.ts";
import { compareText, isNamed, podsOfNode } from "../../../lib/contract/Peer.ts";
import { Memo } from "../../../lib/memo/Memo.ts";
import type { ObservedNetwork } from "../read/observedNetwork.ts";
import type { ObservedSlice } from "../read/readEndpointSlice.ts";
import type { LoadBalancer } from "../read/readLoadBalancer.ts";
import type { ObservedNode } from "../read/readStellarNode.ts";
import { dropStale } from "./dropStale.ts";
import { type Entry, omitTwoNetworks } from "./Entry.ts";
import { limitSlices } from "./limitSlices.ts";
import { groupByPod, networksOfPods, type SlicesByPod, withPortsOfPods } from "./labeledPods.ts";
import { type Admittance, gather, type Gathered, type NoEntry, type Owner } from "./omissions.ts";
import { explainExclusion } from "./CountedNamespaces.ts";
import { groupByService, planService, type ServiceEntry, unknownNetwork } from "./planService.ts";
import { isValidator, planStellarNode } from "./planStellarNode.ts";
import { isExternal } from "./resolveAdvertisedAddress.ts";

/** What the API shows of this cluster, or of one of its namespaces. */
export interface ClusterObservation extends Admittance {
  readonly nodes: readonly ObservedNode[];
  readonly slices: readonly ObservedSlice[];
  /** The slices whose endpoints are validators without a StellarNode. */
  readonly selected: ReadonlySet<ObservedSlice>;
  readonly loadBalancers: readonly LoadBalancer[];
}

/** One namespace, with what its slices say about its pods. */
interface Namespace extends ClusterObservation {
  readonly namespace: string;
  /** Changes when its Admittance changes. */
  readonly admittance: string;
  /** The pods that the provisioner's Services show. */
  readonly labeled: SlicesByPod;
  readonly networks: ReadonlyMap<string, ObservedNetwork>;
}

const plansOfPods = new Memo<readonly ServiceEntry[] | NoEntry>();
const plansOfNodes = new Memo<readonly Entry[] | NoEntry>();
const plansOfNamespaces = new Memo<Gathered<Entry>>();

/** The users' Services that show validators. A pod behind two Services has two entries. */
function planServices(place: Namespace, slices: readonly ObservedSlice[]): Gathered<ServiceEntry> {
  const { namespace, labeled, loadBalancers, networks } = place;
  const balancers = new Map(loadBalancers.map((balancer) => [balancer.service, balancer]));
  const groups = groupByService(slices.map((slice) => withPortsOfPods(slice, labeled)));
  return gather(
    [...groups.values()].map((group) => {
      const name = group[0]?.service ?? "";
      return [
        { namespace, name },
        planService(group, place, balancers.get(name), (pod) => networks.get(pod)),
      ];
    }),
  );
}

/** The pods that only the provisioner's Services show. */
function planPods(place: Namespace, isTaken: (pod: string) => boolean): Gathered<ServiceEntry> {
  const { namespace, labeled, networks, selected, slices } = place;
  if (!slices.some((slice) => slice.provisioned && selected.has(slice))) return gather([]);
  const plans: (readonly [Owner, readonly ServiceEntry[] | NoEntry])[] = [];
  labeled.forEach((own, name) => {
    if (isTaken(name)) return;
    const network = networks.get(name);
    const plan = plansOfPods.get(own[0] ?? own, [place.admittance, network, ...own], () =>
      planService(own, place, undefined, () => network),
    );
    plans.push([{ namespace, name }, plan]);
  });
  return gather(plans);
}

/**
 * Finds the load balancer in front of a StellarNode's pods, the first by name. The operator's own Service has none, so
 * it may be that of any Service with the same pod.
 */
function findBalancer(
  { loadBalancers }: Namespace,
  name: string,
  byPod: SlicesByPod,
): LoadBalancer | undefined {
  const slices = podsOfNode(name).flatMap((pod) => byPod.get(pod) ?? []);
  const services = new Set([name, ...slices.map(({ service }) => service)]);
  return loadBalancers
    .filter(({ service }) => services.has(service))
    .sort((a, b) => compareText(a.service, b.service))[0];
}

/**
 * The slices that show a StellarNode's pod: those of the Service with its name, otherwise of any other Service of the
 * user's, otherwise the provisioner's. The operator makes the first only for validators that were suspended once, or
 * are upgraded blue/green (Stellar-K8s 7397825, reconciler.rs and blue_green_core.rs).
 */
function findSlices(
  { labeled }: Namespace,
  name: string,
  own: readonly ObservedSlice[],
  byPod: SlicesByPod,
): readonly ObservedSlice[] {
  const pods: readonly string[] = podsOfNode(name);
  if (own.length === 0 && byPod.size === 0)
    return (labeled.get(pods[0] ?? "") ?? []).concat(labeled.get(pods[1] ?? "") ?? []);
  const shows = ({ addressType, endpoints, port }: ObservedSlice): boolean =>
    addressType === "IPv4" &&
    port !== undefined &&
    endpoints.some(({ pod }) => pod === undefined || pods.includes(pod));
  const found = own.some(shows)
    ? own
    : pods.reduce((all, pod) => {
        const users = (byPod.get(pod) ?? []).filter(({ port }) => port !== undefined);
        return [...all, ...users, ...(users.some(shows) ? [] : (labeled.get(pod) ?? []))];
      }, own);
  return found.map((slice) =>
    slice.provisioned || slice.port === undefined ? slice : withPortsOfPods(slice, labeled),
  );
}

/**
 * Plans the StellarNodes. If one omits a value, the `services` in front of its pod or the pod's label may supply it.
 */
function planNodes(place: Namespace, services: readonly ServiceEntry[]): Gathered<Entry> {
  const { networks, nodes, selected, slices } = place;
  if (nodes.length === 0) return gather([]);
  const users = slices.filter(({ provisioned }) => !provisioned);
  const byService = Map.groupBy(users, ({ service }) => service);
  const byPod = groupByPod(users);
  const advertised = new Map(
    services.filter((entry) => entry.advertised).map(({ peer }) => [peer.pod, peer]),
  );
  return gather(
    nodes.map((node) => {
      const pods = podsOfNode(node.name);
      const own = findSlices(place, node.name, byService.get(node.name) ?? [], byPod);
      const network =
        node.network ??
        (selected.size > 0 ? (networks.get(pods[0]) ?? networks.get(pods[1]) ?? unknownNetwork) : undefined);
      const peer =
        node.advertise === undefined ? (advertised.get(pods[0]) ?? advertised.get(pods[1])) : undefined;
      const front = isExternal(node.advertise) ? findBalancer(place, node.name, byPod) : undefined;
      const plan = plansOfNodes.get(node, [place.admittance, network, peer, front, ...own], () => {
        if (peer)
          return planStellarNode({ ...node, network, advertise: "external" }, own, place, {
            host: isNamed(peer) ? peer.host : peer.ip,
            port: peer.port,
          });
        const external = front ?? (node.externalIp === undefined ? undefined : { host: node.externalIp });
        return planStellarNode({ ...node, network }, own, place, external);
      });
      return [node, plan];
    }),
  );
}

/** The suffixes that a StellarNode's name gets in the names of its validator pods. */
const podSuffixes = [/-0$/, /-green-0$/];

function isPodOf(nodes: ReadonlySet<string>, pod: string): boolean {
  if (nodes.size === 0) return false;
  return (
    podSuffixes.some((suffix) => suffix.test(pod) && nodes.has(pod.replace(suffix, ""))) ||
    isHelperOf(nodes, pod)
  );
}

/** A pod belongs to its StellarNode, otherwise to the user's Services that show it, otherwise to the provisioner's. */
function planNamespace(observation: Omit<Namespace, "labeled" | "networks">): Gathered<Entry> {
  const { counted, selected, slices } = observation;
  const users = limitSlices(
    slices.filter((slice) => !slice.provisioned && selected.has(slice)),
    counted,
  );
  const provisioned = limitSlices(
    slices.filter((slice) => slice.provisioned && slice.port !== undefined),
    counted,
  );
  const networks = networksOfPods([...users.entries, ...slices.filter((slice) => slice.provisioned)]);
  const place = { ...observation, labeled: groupByPod(provisioned.entries), networks };
  const validators = new Set(
    place.nodes.filter(({ nodeType }) => isValidator(nodeType)).map(({ name }) => name),
  );
  const shown = new Set(
    users.entries.flatMap(({ addressType, endpoints }) =>
      addressType === "IPv4" ? endpoints.map(({ pod }) => pod) : [],
    ),
  );
  const services = planServices(place, users.entries);
  const pods = planPods(place, (pod) => shown.has(pod) || isPodOf(validators, pod));
  const planned = planNodes(place, dropStale(services.entries));
  const nodes = omitTwoNetworks(planned.entries);
  const others = omitTwoNetworks(
    services.entries.filter(({ peer: { name, pod } }) =>
      pod === undefined ? !validators.has(name) : !isPodOf(validators, pod),
    ),
  );
  return {
    entries: [...nodes.entries, ...dropStale([...others.entries, ...pods.entries])],
    omissions: [
      ...[planned, nodes, users, provisioned, pods, others].flatMap(({ omissions }) => omissions),
      ...services.omissions.filter(({ name }) => !validators.has(name)),
    ],
  };
}

/** The validators of this cluster: the union of StellarNodes and selected slices, with one entry for each pod. */
export function planCluster(observation: ClusterObservation): Gathered<Entry> {
  const { counted, loopbackPeers, selected } = observation;
  const byNamespace = <T extends { readonly namespace: string }>(all: readonly T[]): Map<string, T[]> =>
    Map.groupBy(all, ({ namespace }) => namespace);
  const nodes = byNamespace(observation.nodes);
  const slices = byNamespace(observation.slices);
  const balancers = byNamespace(observation.loadBalancers);
  const plans = [...new Set([...nodes.keys(), ...slices.keys()])].map((namespace) => {
    const own = {
      nodes: nodes.get(namespace) ?? [],
      slices: slices.get(namespace) ?? [],
      loadBalancers: balancers.get(namespace) ?? [],
    };
    const admittance = `${loopbackPeers} ${explainExclusion(counted, namespace)}`;
    const inputs = [
      admittance,
      selected.size > 0,
      ...own.nodes,
      ...own.slices,
      ...own.slices.map((slice) => selected.has(slice)),
      ...own.loadBalancers,
    ];
    return plansOfNamespaces.get(own.nodes[0] ?? own.slices[0] ?? own, inputs, () =>
      planNamespace({ counted, loopbackPeers, selected, namespace, admittance, ...own }),
    );
  });
  return {
    entries: plans.flatMap(({ entries }) => entries),
    omissions: plans.flatMap(({ omissions }) => omissions),
  };
}
