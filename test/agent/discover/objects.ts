import type { KubeObject } from "../../../lib/kube/KubeObject.ts";

export interface NodeShape {
  readonly namespace?: string;
  readonly nodeType?: string;
  readonly network?: unknown;
  readonly passphrase?: string;
  readonly passphraseSecretRef?: unknown;
  readonly suspended?: unknown;
  readonly advertise?: string;
  readonly status?: unknown;
}

export interface SliceShape {
  readonly namespace?: string;
  readonly name?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly addressType?: string;
  readonly ports?: unknown;
  readonly endpoints?: unknown;
  readonly resourceVersion?: string;
  readonly creationTimestamp?: string;
}

export interface EndpointShape {
  readonly pod?: string;
  readonly ready?: boolean;
  /** Defaults to `ready`. */
  readonly serving?: boolean;
  readonly terminating?: boolean;
}

export interface BalancerShape {
  readonly namespace?: string;
  /** The Service's own port for peers. */
  readonly port?: number;
  /** In the Kubernetes format: `ip` or `hostname`. */
  readonly ingress?: readonly unknown[];
}

export const objects = {
  /** A Service of type LoadBalancer. It has no address by default. */
  balancer: (name: string, { namespace = "val", port = 11_625, ingress = [] }: BalancerShape = {}) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace },
    spec: { type: "LoadBalancer", ports: [{ name: "peer", port, targetPort: 11_625, protocol: "TCP" }] },
    status: { loadBalancer: ingress.length === 0 ? {} : { ingress } },
  }),

  /** A namespace, with the value of the label that enables it. */
  namespace: (name: string, injection?: string): KubeObject => {
    const labels = injection === undefined ? {} : { "peer-discovery.stellar.org/injection": injection };
    return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } };
  },

  /** A StellarNode as the operator's users write it. */
  node: (name: string, shape: NodeShape = {}): KubeObject & Readonly<Record<string, unknown>> => {
    const { namespace = "val", nodeType = "Validator", network = "testnet" } = shape;
    return {
      apiVersion: "stellar.org/v1alpha1",
      kind: "StellarNode",
      metadata: {
        name,
        namespace,
        labels: { "project-id": "p", owner: "o" },
        ...(shape.advertise && {
          annotations: { "peer-discovery.stellar.org/advertise-address": shape.advertise },
        }),
      },
      spec: {
        nodeType,
        network,
        version: "v27.1.0",
        validatorConfig: { seedSecretRef: "seed" },
        ...(shape.passphrase && { customNetworkPassphrase: shape.passphrase }),
        ...(shape.passphraseSecretRef !== undefined && { passphraseSecretRef: shape.passphraseSecretRef }),
        ...(shape.suspended !== undefined && { suspended: shape.suspended }),
      },
      ...(shape.status !== undefined && { status: shape.status }),
    };
  },

  endpoint: (
    ip: string,
    { pod, ready = true, serving = ready, terminating = false }: EndpointShape = {},
  ): unknown => {
    return {
      addresses: [ip],
      conditions: { ready, serving, terminating },
      ...(pod && { targetRef: { kind: "Pod", name: pod, namespace: "val", uid: `uid-${pod}` } }),
    };
  },

  /** A slice of `service`, as kube-controller-manager makes them. */
  slice: (
    service: string,
    endpoints: unknown,
    shape: SliceShape = {},
  ): KubeObject & Readonly<Record<string, unknown>> => {
    const { namespace = "val", name = `${service}-x1`, labels = {}, addressType = "IPv4" } = shape;
    return {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: {
        name,
        namespace,
        labels: { "kubernetes.io/service-name": service, ...labels },
        ...(shape.resourceVersion !== undefined && { resourceVersion: shape.resourceVersion }),
        ...(shape.creationTimestamp !== undefined && { creationTimestamp: shape.creationTimestamp }),
      },
      addressType,
      endpoints,
      ports: shape.ports ?? [
        { name: "http", port: 11_626, protocol: "TCP" },
        { name: "peer", port: 11_625, protocol: "TCP" },
      ],
    };
  },
};
