import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { peerProbe } from "../../../agent/core/PeerProbe.ts";
import type { PeerStatus } from "../../../lib/contract/status/AgentStatus.ts";
import { names } from "../../../lib/contract/names.ts";
import type { KubeApi } from "../../../lib/kube/KubeApi.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import type { Log, LogFields } from "../../../lib/runtime/Log.ts";
import { RunningAgent } from "../../../testkit/programs/RunningAgent.ts";
import type { RealCore } from "../../../testkit/core/real/RealCore.ts";
import { MountedConfigMap } from "../../../testkit/cluster/MountedConfigMap.ts";
import type { RecordedLine } from "../../../testkit/programs/RecordedLog.ts";
import { ApiLine } from "../../../testkit/api/ApiLine.ts";
import { FaultyApi } from "../../../testkit/api/FaultyApi.ts";
import { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import { fairWeather } from "../../../testkit/api/Weather.ts";

/**
 * One agent's connection to the in-memory API, with some milliseconds of latency. Once closed, it refuses all calls.
 */
class AgentConnection extends FaultyApi {
  readonly #line: ApiLine;

  constructor(api: KubeApi) {
    const line = new ApiLine(systemClock, new SeededRandom(1));
    super({
      api,
      line,
      past: () => api,
      later: (milliseconds, action) => void setTimeout(action, milliseconds),
    });
    this.#line = line;
  }

  override close(): void {
    this.#line.weather = { ...fairWeather, partition: "refused" };
    super.close();
  }
}

interface TimedLine extends RecordedLine {
  /** Milliseconds of performance.now(). */
  readonly at: number;
}

/** A log that keeps its lines with their time. */
class TimedLog implements Log {
  readonly lines: TimedLine[] = [];

  debug(fields: LogFields, message: string): void {
    this.#keep("debug", fields, message);
  }

  info(fields: LogFields, message: string): void {
    this.#keep("info", fields, message);
  }

  warn(fields: LogFields, message: string): void {
    this.#keep("warn", fields, message);
  }

  error(fields: LogFields, message: string): void {
    this.#keep("error", fields, message);
  }

  /** Lines about one event, logged at or after `since`. */
  about(event: string, since = -Infinity): readonly TimedLine[] {
    return this.lines.filter((line) => line.event === event && line.at >= since);
  }

  #keep(level: TimedLine["level"], fields: LogFields, message: string): void {
    this.lines.push({ ...fields, level, message, at: performance.now() });
  }
}

interface ValidatorOptions {
  /** The name of its StellarNode. */
  readonly name: string;
  readonly namespace: string;
  readonly api: KubeApi;
  readonly core: RealCore;
  /** For the mounted files and the agent's log. */
  readonly directory: string;
}

/** A real Core and, in this process, the product's agent beside it. */
export class Validator {
  readonly name: string;
  readonly core: RealCore;
  /** The combined log of its successive agents. */
  readonly log = new TimedLog();
  readonly mount: MountedConfigMap;
  readonly #options: ValidatorOptions;
  #agent: RunningAgent | undefined;
  #pods = 0;

  constructor(options: ValidatorOptions) {
    this.#options = options;
    this.name = options.name;
    this.core = options.core;
    this.mount = new MountedConfigMap(join(options.directory, "peers"));
  }

  get pod(): string {
    return `${this.name}-0`;
  }

  /** Starts an agent in a new pod, with the same name and another uid. */
  startAgent(): void {
    const { api, core, namespace } = this.#options;
    this.#pods += 1;
    this.#agent = new RunningAgent({
      api: new AgentConnection(api),
      identity: `${namespace}/${this.pod}/${this.name}-${this.#pods}`,
      peers: names.namespace,
      environment: {
        CORE_URL: `http://127.0.0.1:${core.port}`,
        CORE_PEER_PORT: String(core.peerPort),
        PEERS_DIR: this.mount.directory,
        RELOAD: "auto",
        LOOPBACK_PEERS: "true",
        CANDIDATE: "auto",
      },
      probe: peerProbe,
      log: this.log,
    });
  }

  /** The status of its peers, as its agent reports it. */
  get peers(): readonly PeerStatus[] {
    return this.#agent?.status().apply.peers ?? [];
  }

  /** Core is connected to all planned peers that its agent sees. */
  get confirmed(): boolean {
    const seen = this.#agent?.seen();
    return seen !== undefined && seen !== null && seen === this.#agent?.confirmed();
  }

  /** Kills the agent without any further API call, and stops Core as the kubelet does. */
  async crash(): Promise<void> {
    const agent = this.#agent;
    this.#agent = undefined;
    await Promise.all([agent?.crash(), this.core.stop()]);
  }

  /** Stops the agent and Core gracefully, and saves the agent's log. */
  async stop(): Promise<void> {
    const agent = this.#agent;
    this.#agent = undefined;
    await Promise.all([agent?.stop(), this.core.stop()]);
    const lines = this.log.lines.map((line) => JSON.stringify({ ...line, at: Math.round(line.at) }));
    const requests = this.core.requests.map((request) =>
      JSON.stringify({ ...request, at: Math.round(request.at) }),
    );
    await writeFile(join(this.#options.directory, "agent.log"), `${lines.join("\n")}\n`);
    await writeFile(join(this.#options.directory, "requests"), `${requests.join("\n")}\n`);
  }
}
