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

export const exceptions: readonly Exception[] = [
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
