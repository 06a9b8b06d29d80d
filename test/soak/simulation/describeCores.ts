import type { CoreModel, FakeConnection } from "../../../testkit/core/fake/CoreModel.ts";
import { isInQuorumSet } from "./isInQuorumSet.ts";
import type { ValidatorPod } from "./Validator.ts";
import type { Simulation } from "./Simulation.ts";

function describeConnection(core: CoreModel, { address, dead, other }: FakeConnection): string {
  const notes = [dead && "dead", isInQuorumSet(core, other) && "in the quorum set"].filter(Boolean);
  return `${other.options.name} at ${address}${notes.length > 0 ? ` (${notes.join(", ")})` : ""}`;
}

function describeCore({ agent, core, dropPeers, maxDialedPeers }: ValidatorPod): readonly string[] {
  const { network, preferredKeys, preferredOnly, preferredPeers, quorumMember, quorumSet } = core.options;
  const connections = (direction: FakeConnection["direction"], slots: number): string => {
    const taken = network.connectionsOf(core).filter((each) => each.direction === direction);
    return `${direction}, ${taken.length} of ${slots}: ${taken.map((each) => describeConnection(core, each)).join(", ")}`;
  };
  const prefersKeys = preferredKeys && true;
  const settings = {
    dropPeers,
    maxDialedPeers,
    dialBudget: agent?.status().apply.dialBudget,
    preferredOnly,
    preferredPeers,
    prefersKeys,
    quorumMember,
    quorumSet,
  };
  const peers = agent?.status().apply.peers ?? [];
  return [
    `Core at ${core.address} is ${core.state}: ${JSON.stringify(settings)}`,
    connections("outbound", core.outboundSlots),
    connections("inbound", core.inboundSlots),
    ...peers.map(({ name, refusal, state }) => `peer ${name} is ${state} ${JSON.stringify(refusal ?? "")}`),
  ];
}

/** Ends the trace of a failed world with each Core's settings and connections, and what its agent says of them. */
export function describeCores({ cluster, trace }: Simulation): void {
  for (const { validator, pod } of cluster.running())
    for (const line of describeCore(pod)) trace.add(validator.name, line);
}
