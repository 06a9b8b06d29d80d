import { annotations } from "../../../lib/contract/names.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { hashPeers, renderPeers } from "../../../lib/contract/renderPeers.ts";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";

/** The ConfigMap as an agent writes it. `revision` is `EPOCH.SEQUENCE`. */
export function makeStored(peers: readonly Peer[], revision: string): ConfigMap {
  const data: Readonly<Record<string, string>> = { ...renderPeers(peers), revision };
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: "stellar-peers",
      namespace: "stellar-system",
      resourceVersion: "1",
      annotations: {
        [annotations.epoch]: revision.split(".")[0] ?? "",
        [annotations.holder]: "validators/v000-0/uid",
        [annotations.hash]: hashPeers(data["peers.json"] ?? ""),
      },
    },
    data,
  };
}
