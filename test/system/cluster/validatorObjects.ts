import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { clusterNames } from "./clusterSettings.ts";
import { quorum, type ValidatorCore } from "./ValidatorCore.ts";
import { operatorLabels } from "../../../testkit/cluster/workloads.ts";

interface PodSpec {
  readonly [field: string]: unknown;
  readonly containers: readonly object[];
}

export interface ValidatorOptions {
  readonly namespace: string;
  readonly name: string;
  readonly core: ValidatorCore;
  readonly suspended?: boolean;
}

const podLevel = {
  runAsNonRoot: true,
  runAsUser: 10_000,
  runAsGroup: 10_000,
  fsGroup: 10_000,
  seccompProfile: { type: "RuntimeDefault" },
};

const containerLevel = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ["ALL"] },
};

/** Besides its image, a real Core needs a configuration and a volume that outlives its pod. */
const realCore = {
  container: {
    workingDir: "/data",
    // Keep an existing database.
    command: [
      "sh",
      "-c",
      'core="stellar-core --conf /config/stellar-core.cfg"; [ -f stellar.db ] || $core new-db; exec $core run',
    ],
    volumeMounts: [
      { name: "config", mountPath: "/config", readOnly: true },
      { name: "data", mountPath: "/data" },
    ],
  },
  volumes: (name: string) => [{ name: "config", secret: { secretName: `${name}-core` } }],
  claim: {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "256Mi" } } },
  },
};

/** A validator's pod as the operator creates it, plus the fake Core's settings. */
export function validatorPodSpec(name: string, core: ValidatorCore): PodSpec {
  const real = core.configuration !== undefined;
  return {
    securityContext: podLevel,
    terminationGracePeriodSeconds: 30,
    ...(real && { volumes: realCore.volumes(name) }),
    containers: [
      {
        name: "stellar-node",
        image: core.image,
        imagePullPolicy: "IfNotPresent",
        securityContext: containerLevel,
        ...(real && realCore.container),
        env: [
          { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
          { name: "NETWORK_PASSPHRASE", value: knownPassphrases.get("testnet") ?? "" },
          { name: "QUORUM", value: quorum.map((member) => `${member}-0`).join() },
        ],
        ports: [{ containerPort: 11_625 }],
      },
    ],
  };
}

function secret(namespace: string, name: string, configuration: string): object {
  const metadata = { namespace, name: `${name}-core`, labels: { [clusterNames.label]: "true" } };
  return { apiVersion: "v1", kind: "Secret", metadata, stringData: { "stellar-core.cfg": configuration } };
}

function networkPolicySpec(name: string): object {
  return {
    podSelector: { matchLabels: { "app.kubernetes.io/instance": name } },
    policyTypes: ["Ingress", "Egress"],
    ingress: [{ ports: [{ port: 11_625 }] }, { ports: [{ port: 11_627 }] }],
    egress: [{ ports: [{ port: 53, protocol: "UDP" }, { port: 53 }] }, { ports: [{ port: 11_625 }] }],
  };
}

/** A validator's StellarNode, and the objects that the operator creates from it. */
export function validatorObjects({ namespace, name, core, suspended }: ValidatorOptions): readonly object[] {
  const ours = { [clusterNames.label]: "true" };
  const node = {
    apiVersion: "stellar.org/v1alpha1",
    kind: "StellarNode",
    metadata: { namespace, name, labels: { "project-id": "e2e", owner: "e2e", ...ours } },
    spec: {
      nodeType: "Validator",
      network: "testnet",
      version: "v27.1.0",
      suspended: suspended === true,
      validatorConfig: { seedSecretRef: `${name}-seed` },
    },
  };
  const labels = { ...operatorLabels(node), ...ours };
  const metadata = { namespace, name, labels };
  const selector = { "app.kubernetes.io/instance": name };
  const configuration = core.configuration?.(name);
  return [
    ...(configuration === undefined ? [] : [secret(namespace, name, configuration)]),
    node,
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { ...metadata, name: `${name}-netpol` },
      spec: networkPolicySpec(name),
    },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        serviceName: `${name}-headless`,
        replicas: suspended === true ? 0 : 1,
        selector: { matchLabels: selector },
        template: { metadata: { labels }, spec: validatorPodSpec(name, core) },
        ...(core.configuration && { volumeClaimTemplates: [realCore.claim] }),
      },
    },
  ];
}

/** A fake Core whose pod has the one label that makes it a validator: as SDF's chart makes it, or without any port. */
export function labeledStatefulSet(
  namespace: string,
  name: string,
  image: string,
  shape: "chart" | "bare",
): object {
  const { containers, ...pod } = validatorPodSpec(name, { image });
  const ports = [
    { name: "core", containerPort: 11_626 },
    { name: "core-peer", containerPort: 11_625 },
  ];
  const own = shape === "chart" ? { app: "core", release: name } : { app: name };
  const spec = {
    ...pod,
    containers: containers.map((one) => ({ ...one, name: "core", ports: shape === "chart" ? ports : [] })),
  };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { namespace, name },
    spec: {
      serviceName: name,
      selector: { matchLabels: own },
      template: { metadata: { labels: { ...own, "stellar.org/node-type": "Validator" } }, spec },
    },
  };
}
