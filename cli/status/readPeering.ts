import { networkOf } from "../../lib/contract/networks.ts";
import { type Fields, readFields, readList } from "../../lib/contract/readFields.ts";
import type { SharedAddress, SharedNodeId, SlotProblems } from "../../lib/contract/status/AgentStatus.ts";
import { text } from "./boundedText.ts";
import { readSlotProblems } from "./slotFindings.ts";

/** A reason code and its description. An agent of another version may use unknown codes. */
export interface ReportedReason {
  readonly reason: string;
  readonly detail: string;
}

/** A StellarNode, Service or pod that an agent leaves out. */
export interface ReportedOmission extends ReportedReason {
  readonly namespace: string;
  readonly name: string;
}

/** The parts of an agent's `/status` that explain why a Core has missing or wrong peers. */
export interface ReportedPeering extends SlotProblems {
  /** The network by Core's own passphrase, whatever the list calls it. */
  readonly coreNetwork?: string;
  /** Whether the agent's own view has its validator, and why not. Agents before 0.2.0 report neither. */
  readonly listed?: boolean;
  readonly omission?: ReportedReason;
  readonly noPeers?: ReportedReason;
  /** A sample of the agent's omissions. */
  readonly omissions?: readonly ReportedOmission[];
  /** It counts only its own namespace: by its setting, or because it may not read namespaces. */
  readonly confined?: true;
  /** Why its watches fail. */
  readonly failures?: readonly string[];
  readonly sharedNodeIds?: readonly SharedNodeId[];
  readonly sharedAddresses?: readonly SharedAddress[];
}

const maxSampleLength = 200;

function sample(value: unknown): readonly Fields[] {
  return readList(value).slice(0, maxSampleLength).map(readFields);
}

function readReason(value: unknown): ReportedReason {
  const { reason, detail } = readFields(value);
  return { reason: text(reason), detail: text(detail) };
}

/** Agents before 0.2.0 don't count the peers at one address, but give each connection's address if it is not the entry's. */
function readSharedAddresses({ sharedAddresses, peers }: Fields): readonly SharedAddress[] {
  if (sharedAddresses !== undefined)
    return sample(sharedAddresses).map(({ address, peers: count }) => ({
      address: text(address),
      peers: Number(count) || 0,
    }));
  const connected = sample(peers).filter(
    ({ address, state }) => state === "connected" && text(address) !== "",
  );
  return [...Map.groupBy(connected, ({ address }) => text(address))]
    .map(([address, same]) => ({ address, peers: new Set(same.map(({ peerString }) => peerString)).size }))
    .filter((shared) => shared.peers > 1);
}

function readApply(apply: Fields): ReportedPeering {
  const { info } = readFields(apply["core"]);
  const { network: passphrase } = readFields(info);
  const omission = readReason(apply["omission"]);
  const noPeers = readReason(apply["noPeers"]);
  const sharedNodeIds = sample(apply["sharedNodeIds"]).map(({ nodeId, pods }) => ({
    nodeId: text(nodeId),
    pods: readList(pods).slice(0, maxSampleLength).map(text),
  }));
  const sharedAddresses = readSharedAddresses(apply);
  return {
    ...(typeof passphrase === "string" && passphrase !== "" && { coreNetwork: networkOf(passphrase) }),
    ...(typeof apply["listed"] === "boolean" && { listed: apply["listed"] }),
    ...(omission.reason !== "" && { omission }),
    ...(noPeers.reason !== "" && { noPeers }),
    ...(sharedNodeIds.length > 0 && { sharedNodeIds }),
    ...(sharedAddresses.length > 0 && { sharedAddresses }),
    ...readSlotProblems(apply),
  };
}

function readDiscovery(discovery: Fields): ReportedPeering {
  const omissions = sample(discovery["omissions"]).map((one) => ({
    namespace: text(one["namespace"]),
    name: text(one["name"]),
    ...readReason(one),
  }));
  const failures = Object.values(readFields(discovery["failures"])).slice(0, 5).map(text);
  const { counted } = readFields(discovery["namespaces"]);
  return {
    ...(omissions.length > 0 && { omissions }),
    ...(counted === "own" && { confined: true }),
    ...(failures.length > 0 && { failures }),
  };
}

/** Reads `apply` and `discovery` of an agent's `/status` leniently. Empty fields are absent. */
export function readPeering(status: unknown): ReportedPeering {
  const { apply, discovery } = readFields(status);
  return { ...readApply(readFields(apply)), ...readDiscovery(readFields(discovery)) };
}
