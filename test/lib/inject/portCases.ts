import { annotations, labels } from "../../../lib/contract/names.ts";

const validator = { [labels.nodeType]: "validator" };
const horizon = { [labels.nodeType]: "Horizon", [labels.injection]: "enabled" };

function portCase(
  title: string,
  [http, peer]: [number, number],
  containers: Record<string, number>[],
  {
    own = validator,
    annotated = {},
    protocol = "TCP",
  }: { own?: Record<string, string>; annotated?: Record<string, string>; protocol?: string } = {},
) {
  const spec = {
    containers: containers.map((ports, index) => ({
      name: `c${index}`,
      image: "core",
      ports: Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort, protocol })),
    })),
  };
  return { title, http, peer, pod: { metadata: { labels: own, annotations: annotated }, spec } };
}

/** Pods that declare ports, and which of them are Core's. */
export const portCases = [
  portCase("a pod without ports has the defaults", [11_626, 11_625], [{}]),
  portCase("the ports of SDF's charts count", [2, 1], [{}, { core: 2, "core-peer": 1 }]),
  portCase("they count on Horizon, too", [2, 1], [{ http: 8000, core: 2, "core-peer": 1 }], { own: horizon }),
  portCase("a validator's peer counts, and http beside it", [2, 1], [{ http: 2, peer: 1 }]),
  portCase(
    "a declared 11626 wins over http",
    [11_626, 11_625],
    [{ http: 8000, peer: 11_625, admin: 11_626 }],
  ),
  portCase("a declared 11625 wins over peer", [2, 11_625], [{ http: 2, peer: 7000, overlay: 11_625 }]),
  portCase(
    "they win over a sidecar's http and peer",
    [11_626, 11_625],
    [
      { http: 8080, peer: 7000 },
      { a: 11_626, b: 11_625 },
    ],
  ),
  portCase(
    "they don't win over the names that say Core",
    [2, 1],
    [
      { http: 11_626, peer: 11_625 },
      { core: 2, "core-peer": 1 },
    ],
  ),
  portCase("a peer port 11626 does not win over http", [2, 11_626], [{ http: 2, peer: 11_626 }]),
  portCase(
    "nor does an 11626 that is annotated as the peer port",
    [2, 11_626],
    [{ http: 2, peer: 1, a: 11_626 }],
    {
      annotated: { [annotations.corePeerPort]: "11626" },
    },
  ),
  portCase("http in another container is not Core's", [11_626, 1], [{ http: 80 }, { peer: 1 }]),
  portCase("http without peer is not Core's", [11_626, 11_625], [{ http: 80 }]),
  portCase("Horizon's http and peer are not Core's", [11_626, 11_625], [{ http: 8000, peer: 1 }], {
    own: horizon,
  }),
  portCase("the names of SDF's charts come first", [4, 3], [{ http: 2, peer: 1, core: 4, "core-peer": 3 }]),
  portCase("UDP ports don't count", [11_626, 11_625], [{ core: 2, "core-peer": 1 }], { protocol: "UDP" }),
  portCase("a peer port named core is not the HTTP port", [11_626, 11_625], [{ core: 11_625 }]),
  portCase("an HTTP port named peer is not the peer port", [11_626, 11_625], [{ peer: 11_626 }]),
  portCase("the default ports may be swapped", [11_625, 11_626], [{ core: 11_625, "core-peer": 11_626 }]),
  portCase("an annotation overrides one declared port", [2, 5], [{ core: 2, "core-peer": 1 }], {
    annotated: { [annotations.corePeerPort]: "5" },
  }),
  portCase("annotations override both", [1, 2], [{ core: 2, "core-peer": 1 }], {
    annotated: { [annotations.coreHttpPort]: " 1", [annotations.corePeerPort]: "2" },
  }),
];
