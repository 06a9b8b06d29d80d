/**
 * What an agent watches. The server filters every collection by label, name or namespace, so that an agent's cost
 * follows the validators and not the cluster. A label selector can't say "or", so there are several watches of slices.
 */

import { labels } from "../../lib/contract/names.ts";
import { compareText, podsOfNode } from "../../lib/contract/Peer.ts";
import { staticPeersName } from "../../lib/contract/settings/staticPeers.ts";
import { provisionedNodeType } from "../../lib/contract/validatorServices.ts";
import type { Collection } from "../../lib/kube/KubeApi.ts";
import type { ObservedSlice } from "./read/readEndpointSlice.ts";
import type { ObservedNode } from "./read/readStellarNode.ts";
import { inNamespaces, type Watch } from "../../lib/kube/reflector/ReflectorSet.ts";

const endpointSlices: Collection = { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" };

export function slicesWith(labelSelector: string): Watch {
  return { collection: { ...endpointSlices, labelSelector } };
}

export const stellarNodes: Watch = {
  collection: { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode" },
};

/** The webhook compares the same value. */
export const enabledNamespaces: Watch = {
  collection: { apiVersion: "v1", kind: "Namespace", labelSelector: `${labels.injection}=enabled` },
  metadataOnly: true,
  longLived: true,
};

/** The chart's static peers. Agents can read this ConfigMap, but unlike the list, they can't write it. */
export function staticPeersBeside(namespace: string, list: string): Watch {
  const name = staticPeersName(list);
  return { collection: { apiVersion: "v1", kind: "ConfigMap", namespace, name }, longLived: true };
}

/**
 * The slices of the provisioner's Services, of its mirrors of linked clusters, and of validators' Services in any
 * cluster. A selector can't ignore letter case, so this one excludes the operator's two other node types instead.
 */
export const labeledSlices = slicesWith(`${labels.nodeType},${labels.nodeType} notin (Horizon,SorobanRpc)`);

function beside(
  collection: Collection,
  owners: readonly { readonly namespace: string }[],
): readonly Collection[] {
  return inNamespaces(
    collection,
    owners.map(({ namespace }) => namespace),
  );
}

/** The Services in the namespaces of these owners, each of which advertises a load balancer. */
export function servicesBeside(owners: readonly { readonly namespace: string }[]): readonly Watch[] {
  const collections = beside({ apiVersion: "v1", kind: "Service" }, owners);
  return collections.map((collection) => ({ collection, longLived: true }));
}

/** Leaves out what labeledSlices delivers. */
const unlabeled = `${labels.nodeType} notin (Validator,${provisionedNodeType})`;

/** Characters of names in one selector: proxies commonly refuse a URL above 8 KiB. */
const longestSelector = 5_000;

/** A valid name of a Service. Any other name would make the selector invalid. */
const serviceName = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/**
 * The slices of Services that have the name of one of these StellarNodes. Such a Service needs no label. The watches
 * are `longLived` if other watches already deliver the pods of all these nodes.
 */
export function slicesNamedAfter(nodes: readonly ObservedNode[], longLived: boolean): readonly Watch[] {
  const names = [...new Set(nodes.map(({ name }) => name))].filter((name) => serviceName.test(name));
  let length = 0;
  const groups = Map.groupBy(names.sort(compareText), (name) =>
    Math.floor((length += name.length + "%2C".length) / longestSelector),
  );
  return [...groups.values()].map((group) => ({
    ...slicesWith(`${labels.serviceName} in (${group.join()}),${unlabeled}`),
    longLived,
  }));
}

/** The StellarNodes whose pods are missing from these slices, in namespaces without a Service of the provisioner. */
export function findUnshown(
  nodes: readonly ObservedNode[],
  known: readonly ObservedSlice[],
): readonly ObservedNode[] {
  if (nodes.length === 0) return nodes;
  const provisioned = new Set(known.filter((slice) => slice.provisioned).map(({ namespace }) => namespace));
  const shown = new Set(
    known
      .filter(
        ({ addressType, namespace, port }) =>
          !provisioned.has(namespace) && addressType === "IPv4" && port !== undefined,
      )
      .flatMap(({ endpoints, namespace, service }) =>
        endpoints.map(({ pod }) => `${namespace}/${pod ?? podsOfNode(service)[0]}`),
      ),
  );
  const isShown = ({ name, namespace }: ObservedNode): boolean =>
    provisioned.has(namespace) || podsOfNode(name).some((pod) => shown.has(`${namespace}/${pod}`));
  return nodes.filter((node) => !node.suspended && !isShown(node));
}

/**
 * All other slices in the namespaces of these StellarNodes, which may depend on a Service of any name without a label:
 * a load balancer, or the Service of a provisioner before 0.2.0.
 */
export function slicesBeside(nodes: readonly ObservedNode[]): readonly Watch[] {
  return beside(slicesWith(unlabeled).collection, nodes).map((collection) => ({ collection }));
}
