const istio = [
  "traffic.sidecar.istio.io/excludeInboundPorts",
  "traffic.sidecar.istio.io/excludeOutboundPorts",
] as const;

function cautionCase(
  title: string,
  warning: RegExp | undefined,
  { proxy = "", native = false, annotations = {} as Record<string, string>, core = {} },
) {
  const proxies =
    proxy === "" ? [] : [{ name: proxy, image: "proxy", ...(native && { restartPolicy: "Always" }) }];
  const own = { name: "core", image: "core", ...core };
  const spec = native ? { containers: [own], initContainers: proxies } : { containers: [own, ...proxies] };
  const metadata = { name: "v", labels: { "stellar.org/node-type": "Validator" }, annotations };
  return { title, warning, pod: { metadata, spec } };
}

/** Pods that get an agent, and the warning that comes with it. */
export const cautionCases = [
  cautionCase(
    "Istio's proxy without exclusions gets a warning that names both annotations",
    /excludeInboundPorts: "11625,11627" and .*excludeOutboundPorts: "11625"/,
    { proxy: "istio-proxy" },
  ),
  cautionCase("Linkerd's proxy as a native sidecar gets one", /skip-inbound-ports/, {
    proxy: "linkerd-proxy",
    native: true,
  }),
  cautionCase("Kuma's proxy gets one", /kuma.io\/exclude-inbound-ports/, { proxy: "kuma-sidecar" }),
  cautionCase("Consul's proxy gets one", /proxy-exclude-inbound-ports/, { proxy: "consul-dataplane" }),
  cautionCase("one of the two exclusions is not enough", /istio-proxy/, {
    proxy: "istio-proxy",
    annotations: { [istio[0]]: "11625" },
  }),
  cautionCase("the exclusions must name the peer port that the pod declares", /"11725,11627"/, {
    proxy: "istio-proxy",
    annotations: { [istio[0]]: "11625", [istio[1]]: "11625" },
    core: { ports: [{ name: "core-peer", containerPort: 11_725 }] },
  }),
  cautionCase("both exclusions end the warning", undefined, {
    proxy: "istio-proxy",
    annotations: { [istio[0]]: "11627, 11625", [istio[1]]: "x,11625" },
  }),
  cautionCase("a range of ports counts", undefined, {
    proxy: "linkerd-proxy",
    annotations: {
      "config.linkerd.io/skip-inbound-ports": "11625-11627",
      "config.linkerd.io/skip-outbound-ports": "25,11000-12000",
    },
  }),
  cautionCase("a query port that is the agent's gets a warning", /HTTP_QUERY_PORT is 11627.*health-port/, {
    core: { env: [{ name: "EMPTY" }, { name: "HTTP_QUERY_PORT", value: "11627" }] },
  }),
  cautionCase("another variable with that number gets none", undefined, {
    core: { env: [{ name: "SCRAPE_PORT", value: "11627" }] },
  }),
];
