import { labels } from "../../../lib/contract/names.ts";

/** Which namespaces count. */
export type CountedNamespaces =
  | { readonly which: "all" }
  /** Those with the label. */
  | { readonly which: "enabled"; readonly names: ReadonlySet<string> }
  /** Only the agent's own, because namespaces can't be read. */
  | { readonly which: "own"; readonly name: string };

/** Why validators in this namespace don't count, and how to change that; undefined if they count. */
export function explainExclusion(counted: CountedNamespaces, namespace: string): string | undefined {
  if (counted.which === "all") return undefined;
  if (counted.which === "own")
    return counted.name === namespace
      ? undefined
      : `agents can't read namespaces, so only this agent's own, ${counted.name}, counts: give agents the right to list and watch namespaces`;
  return counted.names.has(namespace)
    ? undefined
    : `namespace ${namespace} is not enabled: label it ${labels.injection}=enabled, or set agent.discovery.namespaces to all`;
}
