import type { V1Container, V1EnvVar } from "@kubernetes/client-node";
import validateStatus from "../../lib/contract/agentStatus.schema.generated.js";
import { agentVariables } from "../../lib/contract/agentVariables.ts";
import { annotations, labels, names } from "../../lib/contract/names.ts";
import { readList, readName, readRecord, readText } from "../../lib/contract/readFields.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import type { ClusterPod, KubeObject } from "../../lib/kube/KubeObject.ts";
import { injectionVariables } from "../../webhook/inject/injectionSettings.ts";
import { hasEnded } from "../../webhook/inject/Pod.ts";
import type { ClusterApi } from "../cluster/openCluster.ts";
import { type AgentReport, longestText, readAgentReport } from "./readAgentReport.ts";

/** Whether a pod has an agent, as far as its labels say. */
export function isInjected({ metadata }: KubeObject): boolean {
  return metadata.labels?.[labels.injected] === "true";
}

/** The port of a pod's agent, off its environment: on a node's network or in a mesh, it has no probe that names it. */
function agentPort({ spec }: ClusterPod): number {
  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  const agent = readRecord<V1Container>(containers.find(({ name }) => name === names.container));
  const { kind, variable } = agentVariables.health;
  const variables = readList(agent?.env).map((entry) => readRecord<V1EnvVar>(entry));
  const address = readText(variables.find((entry) => entry?.name === variable)?.value);
  return kind.parse(address ?? "")?.port ?? Number(injectionVariables.healthPort.fallback);
}

/** What came of asking one agent. `detail`: why it could not be asked. */
export type AgentAnswer =
  | {
      readonly state: "seen";
      readonly value: AgentReport;
      /** The first place where the answer does not match the schema of `/status`. */
      readonly mismatch?: string;
    }
  | { readonly state: "unreachable" | "forbidden"; readonly detail: string };

/** Agents asked at a time. */
const width = 16;

const deadline = 5_000;

/** On a node's network, the agent of another pod may have the port. Its name, if so. */
function answersFor(answer: unknown, { metadata }: ClusterPod): string | undefined {
  const pod = readRecord(readRecord(answer)?.["pod"]);
  const [namespace, name] = [readName(pod?.["namespace"]), readName(pod?.["name"])];
  if (name === undefined || (name === metadata.name && namespace === metadata.namespace)) return undefined;
  return `${namespace}/${name}`;
}

/**
 * Whether the user may ask the agents of a namespace. The API server is asked once for each namespace; without its
 * answer, it is no.
 */
function rightsToAsk(api: ClusterApi, signal: AbortSignal): (namespace: string) => Promise<boolean> {
  const known = new Map<string, Promise<boolean>>();
  const look = async (namespace: string): Promise<boolean> => {
    const right = { verb: "get", group: "", resource: "pods", subresource: "proxy", namespace };
    try {
      return await api.may(right, { signal, deadline });
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ApiError)) throw error;
      return false;
    }
  };
  return (namespace) => {
    const answer = known.get(namespace) ?? look(namespace);
    known.set(namespace, answer);
    return answer;
  };
}

/** An answer that does not match is still shown as far as it can be read: the agent may be older or newer. */
function findMismatch(answer: unknown): { readonly mismatch?: string } {
  if (validateStatus(answer)) return {};
  const { instancePath = "", message = "" } = validateStatus.errors?.[0] ?? {};
  return { mismatch: `/status${instancePath} ${message}`.slice(0, longestText) };
}

interface Asking {
  readonly api: ClusterApi;
  readonly mayAsk: (namespace: string) => Promise<boolean>;
  readonly signal: AbortSignal;
}

async function ask(pod: ClusterPod, { api, mayAsk, signal }: Asking): Promise<AgentAnswer> {
  const { namespace = "", name = "" } = pod.metadata;
  const port = agentPort(pod);
  try {
    const answer = await api.proxyPod({ namespace, name, port }, "/status", { signal, deadline });
    const other = answersFor(answer, pod);
    if (other !== undefined)
      return {
        state: "unreachable",
        detail: `the agent of ${other} has its port: set another with the annotation ${annotations.healthPort}`,
      };
    const value = readAgentReport(answer);
    return value
      ? { state: "seen", value, ...findMismatch(answer) }
      : { state: "unreachable", detail: "its answer is not an agent's" };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof ApiError)) throw error;
    const detail = error.message.slice(0, longestText);
    if (error.status !== 403) return { state: "unreachable", detail };
    if (!(await mayAsk(namespace))) return { state: "forbidden", detail };
    return {
      state: "unreachable",
      detail: `${detail}: exclude port ${port} from the mesh's proxy in the pod`,
    };
  }
}

/**
 * Asks the agent of each injected pod that has not ended, through the API server, with the caller's rights
 * (`pods/proxy`). One that does not answer is no failure of the rest. By `namespace/pod`.
 */
export async function observeAgents(
  api: ClusterApi,
  pods: readonly ClusterPod[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, AgentAnswer>> {
  const queue = pods.filter((pod) => isInjected(pod) && !hasEnded(pod));
  const answers = new Map<string, AgentAnswer>();
  const asking = { api, mayAsk: rightsToAsk(api, signal), signal };
  const work = async (): Promise<void> => {
    for (let pod = queue.shift(); pod; pod = queue.shift())
      answers.set(`${pod.metadata.namespace ?? ""}/${pod.metadata.name ?? ""}`, await ask(pod, asking));
  };
  await Promise.all(Array.from({ length: width }, work));
  return answers;
}
