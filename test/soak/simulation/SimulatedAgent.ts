import type { Agent } from "../../../agent/Agent.ts";
import type { AgentSettings } from "../../../agent/agentSettings.ts";
import type { PeerProbe } from "../../../agent/core/PeerProbe.ts";
import type { AgentStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { names } from "../../../lib/contract/names.ts";
import type { CoreModel, FloodCounts } from "../../../testkit/core/fake/CoreModel.ts";
import { ModelCoreApi } from "../../../testkit/core/fake/ModelCoreApi.ts";
import { type CoreLook, lookAt } from "./CoreLook.ts";
import { FaultyCore, promptCore } from "./FaultyCore.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import type { SimulatedProcess } from "./SimulatedProcess.ts";
import { Mount } from "./Mount.ts";
import { createAgent } from "../../../testkit/programs/createAgent.ts";
import type { PodState } from "./PodState.ts";

const ignore = (): void => undefined;

const metrics = {
  discovery: { viewUpdated: ignore, aged: ignore, changed: ignore, failing: ignore, sourceChanged: ignore },
  publish: {
    written: ignore,
    withheld: ignore,
    withholding: ignore,
    failed: ignore,
    conflict: ignore,
    refused: ignore,
    restored: ignore,
  },
  apply: {
    listReceived: ignore,
    listRejected: ignore,
    listRefused: ignore,
    reloaded: ignore,
    dialed: ignore,
    dropped: ignore,
    confirmed: ignore,
    reconciled: ignore,
  },
  leading: ignore,
};

export interface SimulatedAgentOptions {
  readonly process: SimulatedProcess;
  readonly random: SeededRandom;
  readonly validator: { readonly namespace: string; readonly name: string; readonly watches: boolean };
  readonly pod: PodState;
  readonly source: AgentSettings["discoverySource"];
  readonly staticPeers?: AgentSettings["staticPeers"];
  readonly probe: PeerProbe;
  /** True time. */
  readonly time: () => number;
  readonly hearsQuorum?: () => boolean;
  readonly onConnect: (agent: SimulatedAgent, address: string) => void;
  readonly onReload: (agent: SimulatedAgent) => void;
  readonly onLook?: (agent: SimulatedAgent) => void;
}

/** The product's agent as a process of the simulated world. */
export class SimulatedAgent {
  readonly process: SimulatedProcess;
  readonly mount: Mount;
  /** NAMESPACE/POD/UID. */
  readonly identity: string;
  readonly agent: Agent;
  /** The quorum set that the agent first read after this start of Core. A real one does not change until the next. */
  quorumSet:
    | { readonly keys: ReadonlySet<string>; readonly threshold: number; readonly startedOn: string }
    | undefined;
  look: CoreLook | undefined;
  /** Just before the agent's last drop: whether Core heard its quorum, and what each peer had brought. */
  beforeDrop: { readonly heard: boolean; readonly flood: ReadonlyMap<CoreModel, FloodCounts> } | undefined;
  readonly #options: SimulatedAgentOptions;
  #disturbedAt = -Infinity;

  constructor(options: SimulatedAgentOptions) {
    const { onConnect, onReload, pod, probe, process, random } = options;
    this.#options = options;
    this.process = process;
    this.identity = `${options.validator.namespace}/${options.validator.name}-0/${pod.uid}`;
    this.mount = new Mount(pod, process.clock, options.time);
    const core = new FaultyCore({
      core: new ModelCoreApi(pod.core),
      clock: process.clock,
      random: random.fork(),
      latency: () => {
        this.#noteDisturbance();
        return pod.coreLatency;
      },
      onDrop: () => {
        const flood = pod.core.options.network.floodOf(pod.core);
        this.beforeDrop = { heard: options.hearsQuorum?.() === true, flood };
      },
      onPeers: () => {
        this.look = lookAt(pod.core);
        options.onLook?.(this);
      },
      onConnect: (address) => onConnect(this, address),
      onReload: () => onReload(this),
      onQuorumSet: (keys) => {
        const { startedOn } = this.look ?? pod.core;
        const { threshold } = pod.core.options.network.quorumSetOf(pod.core);
        if (this.quorumSet?.startedOn !== startedOn) this.quorumSet = { keys, threshold, startedOn };
      },
    });
    this.agent = createAgent({
      settings: settingsOf(options),
      api: process.api,
      core,
      probe,
      directoryAccess: this.mount,
      clock: process.clock,
      random: random.fork(),
      log: process.log,
      metrics,
      version: "simulated",
    });
  }

  status(): AgentStatus {
    return this.agent.status();
  }

  /** True if the agent has run, and its Core has answered it promptly and truly, for so many milliseconds. */
  isUndisturbed(milliseconds: number): boolean {
    this.#noteDisturbance();
    const { active, clock } = this.process;
    return (
      active && !clock.stoodStill(milliseconds) && this.#disturbedAt < this.#options.time() - milliseconds
    );
  }

  #noteDisturbance(): void {
    const { core, coreLatency } = this.#options.pod;
    const isTruthful = core.running && core.answersPlainly && Object.keys(core.script).length === 0;
    if (!isTruthful || coreLatency !== promptCore) this.#disturbedAt = this.#options.time();
  }
}

function settingsOf({ source, pod, staticPeers = [], validator }: SimulatedAgentOptions): AgentSettings {
  const { namespace, name, watches } = validator;
  return {
    pod: { namespace, name: `${name}-0`, uid: pod.uid, ip: pod.ip },
    coreUrl: "http://127.0.0.1:11626",
    corePeerPort: 11_625,
    peersNamespace: names.namespace,
    peersConfigMap: names.configMap,
    peersLease: names.lease,
    peersDirectory: names.peersDirectory,
    pollInterval: 30_000,
    discoverySource: source,
    discoveryNamespaces: "enabled",
    discoverySelector: "stellar.org/node-type=Validator",
    staticPeers,
    staticPeersFromChart: false,
    loopbackPeers: false,
    candidate: watches ? "auto" : "true",
    reload: "auto",
    reloadPath: "/http-command?admin=true&command=config-reload",
    maxDialedPeers: pod.maxDialedPeers,
    health: { host: "127.0.0.1", port: 0 },
    dropPeers: pod.dropPeers,
    readinessProbe: false,
    logLevel: "info",
  };
}
