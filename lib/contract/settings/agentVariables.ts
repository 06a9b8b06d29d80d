import { isIP } from "node:net";
import { isAbsolute } from "node:path";
import { names } from "../names.ts";
import { type Kind, setting } from "./readSettings.ts";
import {
  choice,
  duration,
  flag,
  labelSelector,
  listenAddress,
  nameOf,
  namespaceName,
  port,
  text,
  unparsed,
  wholeNumber,
} from "./settingKinds.ts";
import { staticPeers } from "./staticPeers.ts";

const coreUrl: Kind<string> = {
  allowed: "an http URL without query",
  parse: (value) => {
    const url = URL.parse(value);
    const isPlain = url?.protocol === "http:" && url.search + url.hash + url.username === "";
    return isPlain ? url.href.replace(/\/+$/, "") : undefined;
  },
};

const acceptedInterval = duration("a duration from 1s to 10m", 1_000, 600_000);

/** A view is stale after 60 s, so resyncs must be more frequent. Longer intervals are deprecated: 0.1.0 took them. */
const pollInterval: Kind<number> = {
  ...acceptedInterval,
  parse: (value) => {
    const milliseconds = acceptedInterval.parse(value);
    return milliseconds === undefined ? undefined : Math.min(milliseconds, 30_000);
  },
};

/** Every variable of the agent's container. The webhook sets them, the agent reads them. */
export const agentVariables = {
  pod: {
    name: setting("POD_NAME", nameOf("a pod"), "this pod"),
    namespace: setting("POD_NAMESPACE", namespaceName, "this pod"),
    uid: setting("POD_UID", text("a pod's uid", /^[-A-Za-z0-9]{1,128}$/), "this pod"),
    ip: setting(
      "POD_IP",
      unparsed({ allowed: "an IP address", parse: (ip) => isIP(ip) || undefined }),
      "this pod",
    ),
  },
  coreUrl: setting("CORE_URL", coreUrl, "Core's admin HTTP", "http://127.0.0.1:11626"),
  corePeerPort: setting("CORE_PEER_PORT", port(), "Core's PEER_PORT", "11625"),
  peersNamespace: setting(
    "PEERS_NAMESPACE",
    namespaceName,
    "namespace of ConfigMap and Lease",
    names.namespace,
  ),
  peersConfigMap: setting(
    "PEERS_CONFIGMAP",
    nameOf("a ConfigMap"),
    "ConfigMap with the list",
    names.configMap,
  ),
  peersLease: setting("PEERS_LEASE", nameOf("a Lease"), "Lease that elects the publisher", names.lease),
  peersDirectory: setting(
    "PEERS_DIR",
    unparsed({ allowed: "an absolute path", parse: (path) => isAbsolute(path) || undefined }),
    "where the list is mounted",
    names.peersDirectory,
  ),
  pollInterval: setting(
    "POLL_INTERVAL",
    pollInterval,
    "time between resyncs, 1s to 10m; more than 30s counts as 30s",
    "30s",
  ),
  discoverySource: setting(
    "DISCOVERY_SOURCE",
    choice("auto", "stellarnodes", "endpointslices"),
    "where agents find validators: auto, stellarnodes, endpointslices",
    "auto",
  ),
  discoverySelector: setting(
    "DISCOVERY_SELECTOR",
    labelSelector,
    "label selector for the EndpointSlices of your Services",
    "stellar.org/node-type=Validator",
  ),
  discoveryNamespaces: setting(
    "DISCOVERY_NAMESPACES",
    choice("enabled", "all", "own"),
    "namespaces that count: enabled, all, own",
    "enabled",
  ),
  staticPeers: setting(
    "STATIC_PEERS",
    staticPeers(),
    "peers outside the cluster: host:port or network=host:port, comma-separated",
    "",
  ),
  staticPeersFromChart: setting(
    "STATIC_PEERS_FROM_CHART",
    flag,
    "the chart's current static peers replace STATIC_PEERS; otherwise they are added to it",
    "false",
  ),
  loopbackPeers: setting("LOOPBACK_PEERS", flag, "count loopback addresses, for tests", "false"),
  reload: setting(
    "RELOAD",
    choice("auto", "http", "connect", "off"),
    "how peers are given to Core: auto, http, connect, off",
    "auto",
  ),
  candidate: setting(
    "CANDIDATE",
    choice("true", "false", "auto"),
    "whether this agent may lead; auto: only if its Core is listed",
    "true",
  ),
  reloadPath: setting(
    "RELOAD_PATH",
    text("a path that begins with / and has no white space", /^\/[\x21-\x7e]*$/),
    "the config-reload request",
    "/http-command?admin=true&command=config-reload",
  ),
  maxDialedPeers: setting(
    "MAX_DIALED_PEERS",
    wholeNumber(1, 1000),
    "most peers to connect Core to, 1 to 1000; capped at 12 in networks of over 41 validators",
    "8",
  ),
  dropPeers: setting(
    "DROP_PEERS",
    choice("never", "dead", "auto"),
    "which connections the agent may drop: never, dead (those of a validator's former pod), auto (also one that takes a validator's slot)",
    "never",
  ),
  health: setting(
    "HEALTH_ADDRESS",
    listenAddress,
    "where the agent serves health, status and metrics",
    "[::]:11627",
  ),
  readinessProbe: setting(
    "READINESS_PROBE",
    flag,
    "marks an agent that has a readiness probe on /core/healthz; it does not add one",
    "false",
  ),
  logLevel: setting(
    "LOG_LEVEL",
    choice("fatal", "error", "warn", "info", "debug", "trace", "silent"),
    "trace, debug, info, warn, error, fatal, silent",
    "info",
  ),
};
