import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { names } from "../../lib/contract/names.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { Reflector } from "../../lib/kube/reflector/Reflector.ts";
import { systemClock } from "../../lib/runtime/Clock.ts";
import { Notifier } from "../../lib/runtime/Notifier.ts";
import { systemRandom } from "../../lib/runtime/Random.ts";
import { kubeconfigText, tokenSeconds } from "../api/kubeconfigText.ts";
import {
  type LogLine,
  ManagedProcess,
  type ProcessCircumstances,
  type ProcessExit,
} from "../process/ManagedProcess.ts";
import { MountedConfigMap } from "./MountedConfigMap.ts";
import { MountedLists, type MountedListsOptions } from "./MountedLists.ts";

interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
}

interface Container {
  readonly name: string;
  readonly image?: string;
  readonly env?: readonly EnvironmentVariable[];
}

export interface Pod extends KubeObject {
  readonly spec: {
    readonly nodeName?: string;
    readonly serviceAccountName?: string;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
  };
}

function agentOf({ spec }: Pod): Container | undefined {
  return [...(spec.initContainers ?? []), ...spec.containers].find(({ name }) => name === names.container);
}

/** One agent that runs in place of its container. */
export class RunningAgent {
  readonly pod: Pod;
  readonly directory: string;
  readonly mount: MountedConfigMap;
  readonly healthPort: number;
  readonly #start: (circumstances?: ProcessCircumstances) => ManagedProcess;
  process: ManagedProcess;
  /** The image that its container was started from. */
  image: string | undefined;
  restarts = 0;

  constructor(options: {
    readonly pod: Pod;
    readonly directory: string;
    readonly mount: MountedConfigMap;
    readonly healthPort: number;
    readonly start: (circumstances?: ProcessCircumstances) => ManagedProcess;
  }) {
    const { pod, directory, mount, healthPort, start } = options;
    this.pod = pod;
    this.directory = directory;
    this.mount = mount;
    this.healthPort = healthPort;
    this.#start = start;
    this.image = agentOf(pod)?.image;
    this.process = start();
  }

  get name(): string {
    return this.pod.metadata.name ?? "";
  }

  /** As the kubelet does after a crash: the same pod, a new container. */
  restart(circumstances?: ProcessCircumstances): void {
    this.restarts += 1;
    this.process = this.#start(circumstances);
  }

  async status(): Promise<Record<string, unknown>> {
    const response = await fetch(`http://127.0.0.1:${this.healthPort}/status`, {
      signal: AbortSignal.timeout(30_000),
    });
    return (await response.json()) as Record<string, unknown>;
  }
}

/**
 * Simulates one node's kubelet for injected pods. It resolves the container's environment, requests the pod-bound
 * token, mounts the ConfigMap of the pod's namespace by `..data` swaps after `syncDelay`, and runs the agent's bundle.
 * It ignores pods without an agent. A process that exits stays down until `restart`.
 */
export class Kubelet {
  readonly agents = new Map<string, RunningAgent>();
  readonly exits: { readonly agent: string; readonly exit: ProcessExit }[] = [];
  readonly #options: KubeletOptions;
  readonly #pods: Reflector<Pod>;
  readonly #lists: MountedLists;
  readonly #changed = new Notifier();

  constructor(options: KubeletOptions) {
    this.#options = options;
    const { api, namespace } = options;
    this.#lists = new MountedLists(options);
    this.#pods = new Reflector<Pod>({
      api,
      clock: systemClock,
      random: systemRandom,
      collection: { apiVersion: "v1", kind: "Pod", namespace },
      maxAge: 30_000,
      onChange: () => this.#changed.notify(),
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#pods.run(signal), this.#lists.run(signal), this.#syncForever(signal)]);
  }

  async close(): Promise<void> {
    await Promise.all([...this.agents.values()].map((agent) => agent.process.stop()));
  }

  async #syncForever(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#changed.wait(systemClock, 60_000, signal);
      // First, because a pod's successor uses the same ports.
      for (const [uid, agent] of this.agents) {
        const pod = this.#pods.items().get(`${agent.pod.metadata.namespace}/${agent.name}`);
        if (pod?.metadata.uid === uid) await this.#followImage(agent, agentOf(pod)?.image);
        else {
          this.agents.delete(uid);
          this.#lists.delete(agent.mount);
          await agent.process.stop();
        }
      }
      for (const pod of this.#pods.items().values()) {
        if (!this.agents.has(pod.metadata.uid ?? "")) await this.#start(pod, signal);
      }
    }
  }

  async #followImage(agent: RunningAgent, image: string | undefined): Promise<void> {
    if (!this.#options.followsImages || image === agent.image) return;
    await agent.process.stop();
    agent.image = image;
    agent.restart();
  }

  async #start(pod: Pod, signal: AbortSignal): Promise<void> {
    const container = agentOf(pod);
    if (!container) return;
    const { namespace = "", name = "", uid = "" } = pod.metadata;
    const directory = join(this.#options.directory, namespace, name);
    const mount = new MountedConfigMap(join(directory, "peers"));
    await mkdir(mount.directory, { recursive: true });
    const { token } = await this.#options.api.createToken(
      { namespace, name: pod.spec.serviceAccountName ?? "default" },
      { boundPod: { name, uid }, expirationSeconds: tokenSeconds },
      { signal },
    );
    await writeFile(join(directory, "token"), token);
    const kubeconfig = join(directory, "kubeconfig");
    const url = typeof this.#options.url === "string" ? this.#options.url : await this.#options.url(name);
    await writeFile(
      kubeconfig,
      kubeconfigText({ url, ca: this.#options.ca, tokenFile: join(directory, "token") }),
    );
    const environment: Record<string, string> = {
      ...this.#environment(pod, container),
      KUBECONFIG: kubeconfig,
      // Real Cores share this machine. The webhook never injects this setting.
      ...(this.#options.podIp(name).startsWith("127.") && { LOOPBACK_PEERS: "true" }),
      PEERS_DIR: mount.directory,
    };
    const healthPort = Number(environment["HEALTH_ADDRESS"]?.split(":").at(-1));
    const start = (circumstances?: ProcessCircumstances): ManagedProcess => {
      const process = new ManagedProcess({
        name,
        program: this.#options.program,
        environment,
        logFile: join(directory, "log"),
        ...(circumstances && { circumstances }),
        onLine: (line) => this.#options.onLine?.(name, line),
      });
      void process.exited.then((exit) => this.exits.push({ agent: name, exit }));
      return process;
    };
    this.#lists.add(mount);
    this.agents.set(uid, new RunningAgent({ pod, directory, mount, healthPort, start }));
  }

  #environment(pod: Pod, container: Container): Record<string, string> {
    const ip = this.#options.podIp(pod.metadata.name ?? "");
    const fields: Readonly<Record<string, string | undefined>> = {
      "metadata.name": pod.metadata.name,
      "metadata.namespace": pod.metadata.namespace,
      "metadata.uid": pod.metadata.uid,
      "status.podIP": ip,
    };
    return Object.fromEntries(
      (container.env ?? []).map((variable) => [
        variable.name,
        variable.value ?? fields[variable.valueFrom?.fieldRef?.fieldPath ?? ""] ?? "",
      ]),
    );
  }
}

/** `api` needs administrator access. */
interface KubeletOptions extends MountedListsOptions {
  /** How agents reach the API server: its address and its CA's PEM. */
  readonly url: string | ((pod: string) => Promise<string>);
  readonly ca: string;
  /** The agent's bundle. */
  readonly program: string;
  readonly directory: string;
  /** Restarts `program` when the image of an agent changes. */
  readonly followsImages?: boolean;
  readonly podIp: (pod: string) => string;
  readonly onLine?: (pod: string, line: LogLine) => void;
}
