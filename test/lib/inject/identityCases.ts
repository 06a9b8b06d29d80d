import { labels } from "../../../lib/contract/names.ts";

const ids = (id: number) => ({ runAsUser: id, runAsGroup: id });

const container = (name: string, securityContext: object) => ({ name, image: name, securityContext });

const core = container("core", ids(10_000));

const cases: readonly (readonly [title: string, spec: object, wanted: object])[] = [
  ["takes the ids that only Core's container sets", {}, ids(10_000)],
  ["takes a group without a user", { containers: [container("core", { runAsGroup: 7 })] }, { runAsGroup: 7 }],
  ["inherits the pod's ids", { securityContext: ids(20_000) }, {}],
  ["does not inherit root's ids", { securityContext: ids(0) }, { runAsUser: 65_532, runAsGroup: 10_000 }],
  ["does not take root's ids", { containers: [container("core", ids(0))] }, {}],
  ["names no ids if another container names none", { containers: [core, container("other", {})] }, {}],
  [
    "does not take the ids of a mesh's proxy",
    { containers: [container("linkerd-proxy", ids(2102)), core] },
    ids(10_000),
  ],
  [
    "does not take Core's user in a shared process namespace",
    { shareProcessNamespace: true },
    { runAsGroup: 10_000 },
  ],
  ["does not take Core's user in the node's process namespace", { hostPID: true }, { runAsGroup: 10_000 }],
];

/** Pods, and the `runAsUser` and `runAsGroup` of their agents. */
export const identityCases = cases.map(([title, spec, wanted]) => ({
  title: `the agent ${title}`,
  pod: {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "v", labels: { [labels.nodeType]: "Validator" } },
    spec: { containers: [core], ...spec },
  },
  wanted,
}));

/** The ids that the last container of an injected pod names. */
export function agentIds(pod: unknown): object {
  const { spec } = pod as { spec: { containers: readonly { securityContext: object }[] } };
  const fields = Object.entries(spec.containers.at(-1)?.securityContext ?? {});
  return Object.fromEntries(fields.filter(([name]) => name in ids(0)));
}
