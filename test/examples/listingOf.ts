import { planPeers } from "../../agent/discover/plan/planPeers.ts";
import { readEndpointSlice } from "../../agent/discover/read/readEndpointSlice.ts";
import { readStellarNode } from "../../agent/discover/read/readStellarNode.ts";
import type { Picture } from "../../agent/Picture.ts";
import { labels, names } from "../../lib/contract/names.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";

type Service = KubeObject & {
  readonly spec?: { readonly ports?: readonly { readonly name?: string; readonly port: number }[] };
};

/** The slice that Kubernetes makes for a Service with this pod. */
function sliceOf({ metadata, spec }: Service, pod: string): KubeObject {
  const { namespace = "", name = "", labels: own } = metadata;
  const slice = {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { namespace, name: `${name}-1`, labels: { ...own, [labels.serviceName]: name } },
    addressType: "IPv4",
    ports: (spec?.ports ?? []).map(({ name: port, port: number }) => ({ name: port, port: number })),
    endpoints: [
      {
        addresses: ["10.1.2.3"],
        conditions: { ready: false },
        targetRef: { kind: "Pod", namespace, name: pod },
      },
    ],
  };
  return slice;
}

/** The agents' picture for a StellarNode with its provisioned Service, or for a Service with no operator. */
export function listingOf(object: KubeObject): Picture {
  const { name, namespace = "" } = object.metadata;
  const isNode = object.kind === "StellarNode";
  const shared = { ...object, metadata: { namespace, name: names.validatorsService } };
  const service = isNode ? { ...shared, spec: { ports: [{ name: "peer", port: 11625 }] } } : object;
  const slice = readEndpointSlice(sliceOf(service, `${name}-0`));
  const node = isNode ? readStellarNode(object) : undefined;
  return planPeers({
    nodes: node && [node],
    slices: slice ? [slice] : [],
    loadBalancers: [],
    counted: { which: "all" },
    loopbackPeers: false,
    staticPeers: [],
    ownNamespace: "",
    peersNamespace: "stellar-system",
  });
}
