import type { ClusterPod, KubeObject } from "../../lib/kube/KubeObject.ts";
import type { NamespaceLimits } from "../../webhook/inject/resources/findObstacles.ts";
import { chooseInstallation, deployedSettings, type Installation } from "../cluster/Installation.ts";
import { observeInstallations } from "../cluster/observeInstallations.ts";
import { observeLimits } from "../cluster/observeLimits.ts";
import { CommandError } from "../CommandError.ts";
import { observeOwner, type Owner } from "./observeOwner.ts";
import type { RolloutContext } from "./RolloutApi.ts";
import { listValidators, type PodScope } from "./validatorPods.ts";

interface NamespaceFacts {
  readonly namespaceLabels: Readonly<Record<string, string>>;
  /** The release that serves the namespace. */
  readonly installation: Installation | undefined;
  /** Undefined if they can't be read. */
  readonly limits: NamespaceLimits | undefined;
}

/** A validator's pod, with everything that its step depends on. */
export interface Candidate extends NamespaceFacts {
  readonly pod: ClusterPod;
  readonly owner: Owner;
  readonly serverMinor: number;
}

interface Candidates {
  readonly installations: readonly Installation[];
  readonly candidates: readonly Candidate[];
}

const viewerAdvice = "ask for the rights that docs/rollout.md lists";

/**
 * Reads every release. Its settings must be readable, because guessed settings would make every agent look outdated, or
 * none.
 */
async function readInstallations({ api, signal }: RolloutContext): Promise<readonly Installation[]> {
  const found = await observeInstallations(api, signal);
  if (found.state === "unknown") throw new CommandError(`${found.detail}; ${viewerAdvice}`);
  if (found.state === "absent" || found.value.length === 0)
    throw new CommandError(
      "the chart is not installed in this cluster; check the context, or install it first",
    );
  for (const installation of found.value) {
    if (deployedSettings(installation).image !== "unknown") continue;
    const { configuration, deployment } = installation;
    const why = deployment.state === "unknown" ? deployment.detail : 'run "kubectl stellar-peers check"';
    throw new CommandError(
      `the settings of release ${configuration.metadata.name} can't be read from its Deployment: ${why}`,
    );
  }
  return found.value;
}

/** Reads the validator pods in scope. Changes nothing. @throws CommandError */
export async function observeCandidates(context: RolloutContext, scope: PodScope): Promise<Candidates> {
  const { api, signal } = context;
  const installations = await readInstallations(context);
  const serverMinor = await api.minorVersion({ signal });
  const readNamespace = async (name: string): Promise<NamespaceFacts> => {
    const { metadata } = await api.get<KubeObject>({ apiVersion: "v1", kind: "Namespace", name }, { signal });
    const namespaceLabels = metadata.labels ?? {};
    const limits = await observeLimits(api, name, { signal });
    return {
      namespaceLabels,
      installation: chooseInstallation({ state: "seen", value: installations }, namespaceLabels),
      limits: limits.state === "seen" ? limits.value : undefined,
    };
  };
  const pods = await listValidators(context, scope);
  // A misspelled namespace is an error, not a rollout with nothing to do.
  if (pods.length === 0 && scope.namespace !== undefined) await readNamespace(scope.namespace);
  const candidates: Candidate[] = [];
  for (const [name, own] of Map.groupBy(pods, ({ metadata }) => metadata.namespace ?? "")) {
    const facts = await readNamespace(name);
    for (const pod of own)
      candidates.push({ ...facts, pod, serverMinor, owner: await observeOwner(pod, context) });
  }
  return { installations, candidates };
}
