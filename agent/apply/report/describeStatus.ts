import { writeQuorumSet } from "../../../lib/contract/QuorumSet.ts";
import type { ApplierStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { AgentSettings } from "../../agentSettings.ts";
import type { ReadonlyHistory } from "../history/CoreHistory.ts";
import type { Outcome } from "./describeOutcome.ts";
import { withUnplanned } from "./describePeers.ts";

/** The `apply` section of `/status`. `last` is undefined before the first reconcile. */
export function describeStatus(
  last: Outcome | undefined,
  { applied, confirmed, nodeId }: Pick<ApplierStatus, "applied" | "confirmed" | "nodeId">,
  history: ReadonlyHistory,
  settings: Pick<AgentSettings, "dropPeers">,
): ApplierStatus {
  const { health, obstacle, own, otherNetworks = 0, claimants = [], special = [] } = last?.peering ?? {};
  const { info, missing, peers } = last?.core ?? {};
  const { answeredOn, quorum } = history;
  return {
    network: own?.network,
    core: {
      verdict: health?.verdict ?? "unknown",
      reason: obstacle?.reason ?? health?.reason ?? "unchecked",
      detail: obstacle?.detail ?? health?.detail ?? "",
      info: info?.ok ? info.value : undefined,
      unreadPeers: peers?.ok ? peers.value.unread : 0,
      reload: history.attempts.reload.state,
      answeredAt: answeredOn === undefined ? undefined : new Date(answeredOn).toISOString(),
      failure: info?.ok === false ? info.reason : undefined,
      trust: quorum && { nodeId: quorum.nodeId, quorumSet: writeQuorumSet(quorum.set), missing },
    },
    applied,
    confirmed,
    listed: last?.peering.isListed,
    ...last?.problems,
    peers: last && peers?.ok ? withUnplanned(last.peers, last.peering.others) : [],
    nodeId,
    dialBudget: last?.dialBudget,
    drops: { setting: settings.dropPeers, ...history.dropCounts },
    otherNetworks,
    usurping: claimants.map(({ namespace, name }) => `${namespace}/${name}`),
    special: special.map(({ namespace, name, peerString }) => `${namespace}/${name} at ${peerString}`),
    lastError: history.dialError ?? history.reloadError,
  };
}
