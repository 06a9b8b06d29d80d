import { names } from "../../lib/contract/names.ts";

/** References to the published list and to the Lease of its leader. */
export const peersObjects = {
  configMap: { apiVersion: "v1", kind: "ConfigMap", namespace: names.namespace, name: names.configMap },
  lease: {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    namespace: names.namespace,
    name: names.lease,
  },
} as const;
