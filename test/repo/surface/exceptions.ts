/** Released names that could not stay as they were. docs/upgrade-from-0.1.md must list each. */
export interface Exception {
  /** The only release whose record it overrides. */
  readonly release: string;
  /** Names by category. */
  readonly names: Readonly<Record<string, readonly string[]>>;
  readonly reason: string;
}

const sampledLags = (program: string): readonly string[] =>
  ["min", "max", "mean", "stddev", "p50", "p90", "p99"].map(
    (of) => `stellar_peer_${program}_nodejs_eventloop_lag_${of}_seconds`,
  );

const withValues = (name: string, samples: string): readonly string[] =>
  samples.split(" ").map((sample) => `${name}=${sample}`);

const belowOneMebibyte = "0.5 1 4 8 64 1000 1023 1024 10000 65535 65536 1m 10m 500m 1Ki";

const aboveFourCores =
  "8 64 1000 1023 1024 10000 65535 65536 2147483647 1Ki 1Mi 8Mi 16Mi 64M 1Gi 32Gi 64Gi 1Ti";

export const exceptions: readonly Exception[] = [
  ...["0eaf7cd", "d31ee33"].map((release) => ({
    release,
    names: {
      "accepted by annotations": [
        ...withValues("peer-discovery.stellar.org/agent-cpu-request", aboveFourCores),
        ...withValues("peer-discovery.stellar.org/agent-memory-request", `${belowOneMebibyte} 32Gi 64Gi 1Ti`),
        ...withValues("peer-discovery.stellar.org/agent-memory-limit", `${belowOneMebibyte} 1Mi 8Mi`),
      ],
      "accepted by inject --set": withValues("AGENT_MEMORY_REQUEST", belowOneMebibyte),
    },
    reason: "Such an amount is a wrong unit, which left the validator Pending or its agent unable to start.",
  })),
  {
    release: "0eaf7cd",
    names: {
      "accepted by the webhook": ["PEERS_NAMESPACE", "SERVICE_NAMESPACE"].flatMap((name) =>
        withValues(name, "0.5 192.0.2.1 a.b a{253}"),
      ),
    },
    reason: "No namespace can have such a name.",
  },
  {
    release: "0eaf7cd",
    names: {
      "defaults of the agent": ["HEALTH_ADDRESS"],
      "defaults of the webhook": ["HEALTH_ADDRESS", "WEBHOOK_ADDRESS"],
      "defaults of the chart": ["networkPolicy.enabled", "nodeSelector", "webhook.certManager.enabled"],
    },
    reason: "A setting has one default, and d31ee33 released another.",
  },
  {
    release: "0eaf7cd",
    names: {
      "metrics of the agent": sampledLags("agent"),
      "metrics of the webhook": sampledLags("webhook"),
    },
    reason: "They were wrong: the samples included the time between them, so an idle process reported a lag.",
  },
  {
    release: "0eaf7cd",
    names: { "log events": ["document.received", "document.rejected", "document.source"] },
    reason:
      "A line has one event, and d31ee33 released the new names. The old name is in the line's field `formerly`.",
  },
  {
    release: "0eaf7cd",
    names: {
      "codes of Core's health": ["no-document"],
      "/status": ["apply.core.verdict=isolated"],
      "status -o json": ["findings[].code=agent-behind"],
      "explain -o json": ["findings[].code=agent-behind", "reason=agent-behind"],
    },
    reason: "A field has one code, and d31ee33 released another one for the same state.",
  },
  {
    release: "0eaf7cd",
    names: {
      "log events": ["peers.heldback"],
      "codes of peer states": ["held-back"],
      "/status": ["apply.peers[].state=held-back"],
      "codes of Core's health": ["no-own-entry", "network-disagrees"],
    },
    reason:
      "The states can't occur: an agent uses its own picture, and no longer waits for the list to agree.",
  },
  {
    release: "0eaf7cd",
    names: {
      Events: ["PeersTooLarge"],
      "codes of withheld lists": ["too-large"],
      "/status": ["publish.withheld.reason=too-large"],
    },
    reason: "The state can't occur: the leader cuts a list that is too large, and publishes it.",
  },
  {
    release: "0eaf7cd",
    names: {
      "status -o json": [
        "agents[].applied",
        "agents[].confirmed",
        "namespaces[].barePods",
        "namespaces[].injectedPods",
      ],
    },
    reason: "Both releases have these names, with different types. The type of d31ee33 stands.",
  },
];

/**
 * Scripts that releases had, but that none of their pages or CI jobs named. `npm run test:long` has these runs. They were
 * never offered to users, so the upgrade page does not list them.
 */
export const unofferedScripts: readonly string[] = [
  "test:confirmation",
  "test:dialing",
  "test:histories",
  "test:limits",
  "test:manifests",
  "test:policy",
  "test:starts",
  "test:swaps",
];
