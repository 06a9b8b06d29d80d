import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { knownPassphrases } from "../../../lib/contract/networks.ts";
import { type ClusterPod, type KubeObject, objectKey } from "../../../lib/kube/KubeObject.ts";
import { corePortsOf } from "../../../lib/inject/corePorts.ts";
import type { CoreModelOptions } from "../../../testkit/core/fake/CoreModel.ts";
import { podsOf, type Workload } from "../../../testkit/cluster/workloads.ts";

/** Facts from a Core's own configuration. A mistake in a manifest does not change it. */
export interface CoreFacts extends Pick<
  CoreModelOptions,
  "inboundSlots" | "outboundSlots" | "preferredKeys" | "preferredOnly"
> {
  readonly passphrase: string;
  readonly peerPort: number;
  readonly httpPort: number;
  /** Its node id; by default one of its own. */
  readonly key?: string;
  /** The address at which the Cores that it dials see it. */
  readonly callsFrom?: string;
  /** The `ip:port` of its load balancer. Others reach it only there. */
  readonly front?: string;
}

/** What a user applies, and the Cores that then run. */
export interface Manifests {
  readonly objects: readonly KubeObject[];
  /** By `namespace/pod`. */
  readonly cores: ReadonlyMap<string, CoreFacts>;
  /** How many Cores must agree. With it, they have no peer outside the cluster; without, each closes ledgers alone. */
  readonly quorum?: number;
  /** The chart's values, as the webhook's environment. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** The objects of a file, by its path in the repository. */
export function readManifests(path: string): readonly KubeObject[] {
  const text = readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
  return parseAllDocuments(text).flatMap((document) => (document.toJS() as KubeObject | null) ?? []);
}

/** The passphrase in Core's configuration, which a pod mounts from a Secret or writes itself. */
function configuredPassphrase({ spec }: ClusterPod, objects: readonly KubeObject[]): string | undefined {
  const mounted = new Set(spec?.volumes?.map(({ secret }) => secret?.secretName));
  const secrets = objects.filter(({ kind, metadata }) => kind === "Secret" && mounted.has(metadata.name));
  return /NETWORK_PASSPHRASE=\\"(.*?)\\"/.exec(JSON.stringify([secrets, spec]))?.[1];
}

function factsOf({ spec }: Workload, pod: ClusterPod, objects: readonly KubeObject[]): CoreFacts {
  const own = pod.metadata.annotations ?? {};
  const declared = corePortsOf(pod, { coreHttpPort: 11_626, corePeerPort: 11_625 });
  return {
    passphrase:
      own["test/core-passphrase"] ??
      configuredPassphrase(pod, objects) ??
      knownPassphrases.get(spec?.network ?? "testnet") ??
      "",
    peerPort: declared.corePeerPort,
    httpPort: declared.coreHttpPort,
  };
}

/** Manifests whose Cores are configured as the manifests say. */
export function manifestsOf(objects: readonly KubeObject[]): Manifests {
  const cores = objects.flatMap((object) =>
    podsOf(object).map((pod) => [objectKey(pod), factsOf(object, pod, objects)] as const),
  );
  return { objects, cores: new Map(cores) };
}

/** The manifests with other facts about their Cores. */
export function withCores(manifests: Manifests, more: (pod: string) => Partial<CoreFacts>): Manifests {
  return {
    ...manifests,
    cores: new Map([...manifests.cores].map(([pod, facts]) => [pod, { ...facts, ...more(pod) }])),
  };
}
