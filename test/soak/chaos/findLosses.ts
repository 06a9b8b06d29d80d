import { isDeepStrictEqual } from "node:util";
import { names } from "../../../lib/contract/names.ts";
import { parsePeerDocument } from "../../../lib/contract/parsePeerDocument.ts";
import { hashPeers } from "../../../lib/contract/renderPeers.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { wasHealthy } from "../../../testkit/core/fake/CoreModel.ts";
import type { ChaosCluster } from "./ChaosCluster.ts";

interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

interface Status {
  readonly leadership: { readonly role: string };
  readonly discovery: { readonly failures: Readonly<Record<string, string>> };
  readonly publish: { readonly lastError?: string; readonly withheld?: { readonly detail: string } };
  readonly apply: {
    readonly lastError?: string;
    readonly core: { readonly verdict: string };
    readonly applied?: string;
    readonly confirmed?: string;
  };
}

/** Returns a sentence for each problem that remains after the faults end. */
export async function findLosses(cluster: ChaosCluster): Promise<readonly string[]> {
  const read = (namespace: string): Promise<ConfigMap> =>
    cluster.api.get<ConfigMap>(
      { apiVersion: "v1", kind: "ConfigMap", namespace, name: names.configMap },
      { signal: AbortSignal.any([cluster.signal, AbortSignal.timeout(5_000)]) },
    );
  const list = await read(names.namespace);
  const copy = await read(cluster.namespace);
  const parsed = parsePeerDocument(list.data ?? {});
  const listed = parsed.ok ? parsed.document.peers.map(({ name }) => name).sort() : [];
  const found = isDeepStrictEqual(listed, [...cluster.validators].sort())
    ? []
    : [`the list is ${listed.join()}`];
  if (!isDeepStrictEqual(copy.data, list.data)) found.push("the copy is another");
  const statuses = await Promise.all(
    cluster
      .agents()
      .map(async (agent) => ({ name: agent.name, status: (await agent.status()) as unknown as Status })),
  );
  const leading = statuses.filter(({ status }) => status.leadership.role === "leading");
  if (statuses.length !== cluster.validators.length) found.push(`${statuses.length} agents run`);
  if (leading.length !== 1) found.push(`${leading.length} agents lead`);
  const hash = hashPeers(list.data?.["peers.json"] ?? "");
  for (const { name, status } of statuses)
    found.push(...troubles(status, hash).map((what) => `${name}: ${what}`));
  if (!(await cluster.meshed(cluster.validators.map((name) => `${name}-0`))))
    found.push("Cores are not connected");
  if (!(await cluster.injects())) found.push("pods are not injected");
  return found;
}

function troubles({ apply, discovery, publish }: Status, hash: string): readonly string[] {
  const facts: readonly (readonly [boolean, string])[] = [
    [Object.keys(discovery.failures).length === 0, `discovery: ${JSON.stringify(discovery.failures)}`],
    [publish.withheld === undefined, `withheld: ${publish.withheld?.detail}`],
    [publish.lastError === undefined, `publish: ${publish.lastError}`],
    [apply.lastError === undefined, `apply: ${apply.lastError}`],
    [apply.core.verdict === "healthy", `Core is ${apply.core.verdict}`],
    [apply.applied === hash, `applied ${apply.applied}, not ${hash}`],
    [apply.confirmed === hash, `confirmed ${apply.confirmed}, not ${hash}`],
  ];
  return facts.filter(([well]) => !well).map(([, what]) => what);
}

/** Returns a sentence for each problem with the requests that the fake Cores received. */
export function checkCores({ cores }: ChaosCluster): readonly string[] {
  const addresses = new Set([...cores.values()].map(({ model }) => model.address));
  return [...cores].flatMap(([pod, { model }]) =>
    model.requests.flatMap((request) => {
      const { complaint, state, target } = request;
      const query = new URLSearchParams(target.split("?")[1] ?? "");
      const dialed = target.startsWith("/connect") ? `${query.get("peer")}:${query.get("port")}` : undefined;
      return [
        ...(complaint !== undefined && complaint !== "connected meanwhile"
          ? [`${pod}: ${complaint} (${target})`]
          : []),
        ...(dialed !== undefined && !addresses.has(dialed)
          ? [`${pod} was told to dial ${dialed}, which is nobody`]
          : []),
        ...(target.includes("config-reload") && !wasHealthy(request)
          ? [`${pod} was asked to reload while ${state}`]
          : []),
      ];
    }),
  );
}
