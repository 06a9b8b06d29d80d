import type { AgentSettings } from "../../../agent/agentSettings.ts";
import type { MountedFiles } from "../../../agent/files/readMountedFiles.ts";
import type { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import type { SimulatedNetwork } from "./SimulatedNetwork.ts";

/** A validator's pod, apart from its agent. Each new pod has a new UID and address. */
export interface PodState {
  readonly uid: string;
  readonly ip: string;
  readonly core: CoreModel;
  /** The network that Core was configured with. */
  readonly network: SimulatedNetwork;
  /** Its agent's DROP_PEERS. */
  dropPeers: AgentSettings["dropPeers"];
  /** Its agent's MAX_DIALED_PEERS. */
  maxDialedPeers: number;
  /** The files that the kubelet has mounted. */
  mounted: MountedFiles | undefined;
  /** True time of the last swap to other content. */
  mountedAt: number;
  /** True time at which the files appeared. */
  presentSince: number;
  /** The last mounted content, kept after its removal. If it returns, the agent sees no change. */
  lastMounted?: Readonly<Record<string, string | undefined>>;
  /** Maximum message latency between the agent and Core, in milliseconds. */
  coreLatency: number;
  /** True while the kubelet does not update the files. */
  stuck: boolean;
}
