import { names } from "../../lib/contract/names.ts";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { type ClusterPod, objectKey } from "../../lib/kube/KubeObject.ts";
import { type AgentAnswer, type AgentApi, observeAgents } from "../status/observeAgents.ts";
import type { RolloutContext } from "./RolloutApi.ts";

/** Asks a pod's agent for its status, through the API server's pod proxy or else through port-forward. */
export async function askAgent(
  pod: ClusterPod,
  { api, asker, signal }: RolloutContext,
): Promise<AgentAnswer> {
  let failure: string | undefined;
  const eitherWay: AgentApi = {
    may: (right, options) => api.may(right, options),
    proxyPod: async (port, path, options) => {
      const answer = await asker.ask(port, path, options);
      if (answer.state === "answered") return answer.value;
      const own = answer.failures.find(({ error }) => error.reason === names.agentFailedReason);
      if (own) throw own.error;
      failure = answer.detail;
      throw new ApiError({ status: 0, reason: "ConnectionFailed", message: failure });
    },
  };
  const answer = (await observeAgents(eitherWay, [pod], signal)).get(objectKey(pod));
  // `observeAgents` shortens the text, which would cut off the second way.
  if (failure !== undefined) return { state: "unreachable", detail: failure };
  return answer ?? { state: "unreachable", detail: "the pod has no agent" };
}
