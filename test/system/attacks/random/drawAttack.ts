import { annotations, labels } from "../../../../lib/contract/names.ts";
import type { ObjectReference } from "../../../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import type { SeededRandom } from "../../../../testkit/time/SeededRandom.ts";

/** An attacker's targets and knowledge. */
export interface Aims {
  /** The namespace of the list and the Lease. */
  readonly peers: string;
  readonly fullname: string;
  /** The attacker's namespace. */
  readonly own: string;
  /** Other namespaces, including the honest validators'. */
  readonly foreign: readonly string[];
  /** Identities that may be written as holder. */
  readonly holders: readonly string[];
  /** Addresses that the attacker may claim to be a validator's. */
  readonly addresses: readonly string[];
  /** Probability (0 to 1) of targeting the list, Leases and permissions instead of objects in namespaces. */
  readonly ambition: number;
  /** The longest Lease duration that an attacker sets, in seconds. */
  readonly longestLease: number;
}

/** One request: a verb and an object. */
export interface Attack {
  readonly verb: "create" | "update" | "merge" | "strategic" | "json" | "apply" | "delete";
  readonly reference: ObjectReference;
  /** The changes, or the new object's fields. */
  readonly fields: Readonly<Record<string, unknown>>;
}

type Fields = Readonly<Record<string, unknown>>;

const verbs = ["create", "update", "merge", "merge", "strategic", "json", "apply", "delete"] as const;

const absurd = ["2147483647", "2000000000", "1000000001", "-1", "0", "1e9", ""] as const;

export const specialAddresses: readonly string[] = [
  "127.0.0.1",
  "169.254.169.254",
  "0.0.0.0",
  "224.0.0.1",
  "255.255.255.255",
];

const networks: readonly unknown[] = [
  "testnet",
  "testnet",
  "testnet",
  "Testnet",
  "mainnet",
  "custom",
  "zz",
  "test\u202enet",
  "n".repeat(300),
  { custom: "testnet" },
  { Custom: "lab" },
  7,
  null,
];

function some(random: SeededRandom, parts: readonly (readonly [number, () => Fields])[]): Fields {
  return Object.assign({}, ...parts.map(([chance, draw]) => (random.chance(chance) ? draw() : {}))) as Fields;
}

function drawAnnotations(random: SeededRandom, { holders }: Aims): Fields {
  return some(random, [
    [0.4, () => ({ [annotations.epoch]: random.pick(absurd) })],
    [0.4, () => ({ [annotations.revision]: `${random.pick(absurd)}.1` })],
    [0.4, () => ({ [annotations.holder]: random.pick(holders) })],
    [0.3, () => ({ [annotations.hash]: random.pick(["0".repeat(64), "none"]) })],
    [0.3, () => ({ "example.org/note": "x".repeat(random.pick([1, 10_000])) })],
  ]);
}

function drawMetadata(random: SeededRandom, aims: Aims): Fields {
  const owner = {
    apiVersion: "v1",
    kind: "ConfigMap",
    name: "gone",
    uid: "00000000-0000-0000-0000-000000000000",
  };
  return some(random, [
    [0.5, () => ({ annotations: drawAnnotations(random, aims) })],
    [0.2, () => ({ ownerReferences: [owner] })],
    [0.2, () => ({ finalizers: ["example.org/keep"] })],
    [0.2, () => ({ labels: { "app.kubernetes.io/managed-by": "stellar-peer-discovery", team: "x" } })],
  ]);
}

function drawList(random: SeededRandom): Fields {
  const data = some(random, [
    [0.6, () => ({ "peers.json": random.pick(["[]\n", "{", "x".repeat(100_000)]) })],
    [0.6, () => ({ revision: `${random.pick(absurd)}.${random.integer(0, 9)}` })],
    [0.2, () => ({ "other.txt": "x" })],
    [0.2, () => ({ "peers.testnet.txt": "203.0.113.66:11625\n" })],
  ]);
  return {
    data,
    ...some(random, [
      [0.2, () => ({ immutable: true })],
      [0.1, () => ({ binaryData: { "peers.json": "AAAA" } })],
    ]),
  };
}

function drawLease(random: SeededRandom, { holders, longestLease }: Aims): Fields {
  const times = [
    "2999-01-01T00:00:00.000000Z",
    "1970-01-01T00:00:00.000000Z",
    new Date().toISOString().replace("Z", "000Z"),
  ];
  return {
    spec: some(random, [
      [0.6, () => ({ holderIdentity: random.pick(holders) })],
      [0.6, () => ({ leaseTransitions: random.pick([2_147_483_647, 1_000_000_001, 7, 0, -1]) })],
      [0.6, () => ({ leaseDurationSeconds: random.pick([longestLease, 61, 2_147_483_647, 0]) })],
      [0.5, () => ({ renewTime: random.pick(times), acquireTime: random.pick(times) })],
      [0.1, () => ({ strategy: "OldestEmulationVersion", preferredHolder: random.pick(holders) })],
    ]),
  };
}

function drawNode(random: SeededRandom, { addresses }: Aims): Fields {
  const advertise = random.pick([
    ...addresses,
    ...addresses,
    ...specialAddresses,
    "pod",
    "external",
    "a.example",
  ]);
  return {
    metadata: { annotations: { [annotations.advertiseAddress]: advertise } },
    spec: {
      nodeType: random.pick(["Validator", "Validator", "Validator", "validator", "Horizon", 7]),
      network: random.pick(networks),
      ...some(random, [
        [0.3, () => ({ customNetworkPassphrase: random.pick(["else", "p".repeat(5_000)]) })],
        [0.1, () => ({ passphraseSecretRef: { name: "secret" } })],
        [0.2, () => ({ suspended: random.pick([true, true, false, "true"]) })],
        [0.1, () => ({ note: "x".repeat(500_000) })],
      ]),
    },
    status: { externalIp: random.pick([...addresses, ...specialAddresses]) },
  };
}

function drawSlice(random: SeededRandom, { addresses, foreign }: Aims): Fields {
  const target = { kind: "Pod", name: `v${random.integer(0, 3)}-0`, namespace: random.pick(foreign) };
  return {
    metadata: {
      labels: { [labels.serviceName]: `n${random.integer(0, 5)}`, [labels.nodeType]: "Validator" },
    },
    addressType: "IPv4",
    ports: [{ name: "peer", port: random.pick([11_625, 1]), protocol: "TCP" }],
    endpoints: Array.from({ length: random.integer(0, 5) }, () => ({
      addresses: [random.pick(addresses)],
      ...(random.chance(0.5) && { targetRef: target }),
    })),
  };
}

type Draw = (
  random: SeededRandom,
  aims: Aims,
) => { readonly reference: ObjectReference; readonly fields: Fields };

const list: Draw = (random, { peers: namespace }) => ({
  reference: { apiVersion: "v1", kind: "ConfigMap", namespace, name: "stellar-peers" },
  fields: drawList(random),
});

const lease: Draw = (random, aims) => ({
  reference: {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    namespace: aims.peers,
    name: random.pick(["stellar-peers", "stellar-peers", "stellar-peers", "stellar-peers-provisioner"]),
  },
  fields: drawLease(random, aims),
});

const namespace: Draw = (random, { own, foreign }) => ({
  reference: { apiVersion: "v1", kind: "Namespace", name: random.pick([own, ...foreign]) },
  fields: { metadata: { labels: { [labels.injection]: random.pick(["enabled", "disabled"]) } } },
});

const binding: Draw = (_random, { own, fullname }) => ({
  reference: {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    namespace: own,
    name: `${fullname}-agent-events`,
  },
  fields: { subjects: [{ kind: "User", apiGroup: "rbac.authorization.k8s.io", name: "mallory" }] },
});

const copy: Draw = (random, aims) => ({
  reference: {
    apiVersion: "v1",
    kind: "ConfigMap",
    namespace: drawPlace(random, aims),
    name: random.pick(["stellar-peers", "stellar-peers", "planted"]),
  },
  fields: drawList(random),
});

const node: Draw = (random, aims) => ({
  reference: {
    apiVersion: "stellar.org/v1alpha1",
    kind: "StellarNode",
    namespace: drawPlace(random, aims),
    name: random.pick([`n${random.integer(0, 5)}`, `v${random.integer(0, 3)}`]),
  },
  fields: drawNode(random, aims),
});

const slice: Draw = (random, aims) => ({
  reference: {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    namespace: drawPlace(random, aims),
    name: random.pick([`n${random.integer(0, 5)}-x1`, `v${random.integer(0, 3)}-x1`]),
  },
  fields: drawSlice(random, aims),
});

function drawPlace(random: SeededRandom, { own, foreign }: Aims): string {
  return random.chance(0.75) ? own : random.pick(foreign);
}

const shared = [list, list, list, lease, lease, lease, namespace, binding] as const;

const local = [copy, node, node, slice, slice] as const;

/** Draws a random request from everything that a tenant or an agent can send. */
export function drawAttack(random: SeededRandom, aims: Aims): Attack {
  const draw = random.pick<Draw>(random.chance(aims.ambition) ? shared : local);
  const { reference, fields } = draw(random, aims);
  const metadata = { ...drawMetadata(random, aims), ...(fields["metadata"] as object | undefined) };
  // Agents may update the Lease, and do nothing else to it.
  const isLease = reference.kind === "Lease" && random.chance(0.5);
  return { verb: isLease ? "update" : random.pick(verbs), reference, fields: { ...fields, metadata } };
}

/** Returns the full object: the attack's fields merged over the stored object. */
export function attackedObject({ reference, fields }: Attack, stored?: KubeObject): KubeObject {
  const { apiVersion, kind, namespace, name } = reference;
  const before = (stored ?? {}) as Fields;
  const merge = (key: string): object => ({
    ...(before[key] as object | undefined),
    ...(fields[key] as object | undefined),
  });
  const own = { name, ...(namespace !== undefined && { namespace }) };
  const parts = ["spec", "data"].filter((key) => key in before || key in fields);
  return {
    ...before,
    ...fields,
    ...Object.fromEntries(parts.map((key) => [key, merge(key)])),
    apiVersion,
    kind,
    metadata: { ...merge("metadata"), ...own },
  };
}
