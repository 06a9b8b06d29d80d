import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { readEndpointSlice } from "../../agent/discover/read/readEndpointSlice.ts";
import { readLoadBalancer } from "../../agent/discover/read/readLoadBalancer.ts";
import { readStellarNode } from "../../agent/discover/read/readStellarNode.ts";
import { keptFields } from "../../agent/keptFields.ts";
import { keepFields } from "../../lib/kube/keepFields.ts";
import { isKept } from "../lib/kube/isKept.ts";
import { recordReads } from "../lib/kube/recordReads.ts";

const metadata = {
  namespace: "stellar",
  name: "alpha",
  resourceVersion: "7",
  creationTimestamp: "2026-01-01T00:00:00Z",
  labels: {
    "kubernetes.io/service-name": "alpha",
    "stellar.org/node-type": "Validator",
    "stellar-network": "testnet",
  },
  annotations: { "peer-discovery.stellar.org/advertise-address": "pod" },
};
const examples = {
  StellarNode: {
    read: readStellarNode,
    object: {
      metadata,
      spec: {
        nodeType: "Validator",
        network: { custom: "mine" },
        customNetworkPassphrase: "a phrase",
        suspended: "false",
      },
      status: { externalIp: "192.0.2.1" },
    },
  },
  EndpointSlice: {
    read: readEndpointSlice,
    object: {
      metadata,
      addressType: "IPv4",
      ports: [{ name: "peer", port: 11625, protocol: "TCP" }],
      endpoints: [
        {
          addresses: ["10.0.0.1"],
          conditions: { ready: false, serving: true, terminating: false },
          targetRef: { kind: "Pod", name: "alpha-0", namespace: "stellar" },
        },
      ],
    },
  },
  Service: {
    read: readLoadBalancer,
    object: {
      metadata,
      spec: { ports: [{ name: "peer", port: 21_625, protocol: "TCP" }] },
      status: { loadBalancer: { ingress: [{ ip: "192.0.2.1", hostname: "lb.example" }] } },
    },
  },
};

describe("the fields that an agent keeps", () => {
  for (const [kind, { object, read }] of Object.entries(examples))
    it(`are exactly those it reads of a ${kind}`, () => {
      const paths = new Set<string>();
      const whole = read(recordReads(object, paths));
      const missing = [...paths].filter((path) => !isKept(path, keptFields[kind]?.fields));
      assert.deepEqual(missing, [], "fields that are read and not in agent/keptFields.ts");
      assert.ok(paths.size > 7);
      assert.deepEqual(read(keepFields(object, keptFields[kind]?.fields ?? {})), whole);
    });
});
