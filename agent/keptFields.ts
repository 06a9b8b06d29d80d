import { annotations, labels } from "../lib/contract/names.ts";
import { readRecord } from "../lib/contract/readFields.ts";
import { isPortLabel } from "../lib/contract/validatorServices.ts";
import { type FieldTree, type KeptFields, keptMetadata } from "../lib/kube/keepFields.ts";

function each(names: readonly string[]): FieldTree {
  return Object.fromEntries(names.map((name) => [name, true]));
}

/** A slice has the labels of its Service, where advertise-address is a label. */
const sliceLabels = new Set<string>([...Object.values(labels), annotations.advertiseAddress]);

function keepSliceLabels(value: unknown): unknown {
  const all = Object.entries(readRecord(value) ?? {});
  return Object.fromEntries(all.filter(([name]) => sliceLabels.has(name) || isPortLabel(name)));
}

/**
 * The fields that agents read from the objects they watch. Tenants can create such objects as large as the API server
 * allows.
 */
export const keptFields: KeptFields = {
  StellarNode: {
    // Twice the size of the names, a passphrase and an address. A cluster may have thousands of StellarNodes.
    characters: 4 * 1024,
    fields: {
      metadata: { ...keptMetadata, annotations: each(Object.values(annotations)) },
      spec: {
        nodeType: true,
        network: true,
        customNetworkPassphrase: true,
        passphraseSecretRef: true,
        suspended: true,
      },
      status: { externalIp: true },
    },
  },
  EndpointSlice: {
    // 1,000 endpoints, the maximum of a slice, take 200,000 characters.
    characters: 256 * 1024,
    fields: {
      metadata: {
        ...keptMetadata,
        labels: keepSliceLabels,
      },
      addressType: true,
      ports: { name: true, port: true, protocol: true },
      endpoints: {
        addresses: true,
        conditions: true,
        targetRef: { kind: true, name: true, namespace: true },
      },
    },
  },
  // Ten times the size of a load balancer's names and ports.
  Service: {
    characters: 16 * 1024,
    fields: {
      metadata: keptMetadata,
      spec: { ports: { name: true, port: true, protocol: true, targetPort: true } },
      status: { loadBalancer: { ingress: { ip: true, hostname: true } } },
    },
  },
  Namespace: { characters: 64 * 1024, fields: { metadata: { ...keptMetadata, labels: true } } },
};
