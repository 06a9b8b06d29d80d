import type { Cluster } from "./Cluster.ts";

/** A container's cgroup counters. */
interface ContainerUse {
  /** Bytes: memory.current, or memory.usage_in_bytes of cgroup v1. */
  readonly usage: number;
  /** Bytes of `usage` that no file backs. */
  readonly anonymous: number;
  /** CPU time since the container started, in seconds. */
  readonly cpu: number;
  /** When the CPU time was read, in milliseconds since 1970. */
  readonly at: number;
}

interface Summary {
  readonly pods: readonly {
    readonly podRef: { readonly namespace: string; readonly name: string };
    readonly containers?: readonly {
      readonly name: string;
      readonly memory?: { readonly usageBytes?: number; readonly rssBytes?: number };
      readonly cpu?: { readonly time: string; readonly usageCoreNanoSeconds?: number };
    }[];
  }[];
}

/**
 * Returns the named container's resource usage, by pod. Uses the kubelet Summary API, so nothing has to run in the
 * container. Omits pods that the kubelet has not sampled yet.
 */
export async function readContainerUse(
  cluster: Cluster,
  namespace: string,
  container: string,
): Promise<ReadonlyMap<string, ContainerUse>> {
  interface Nodes {
    readonly items: readonly { readonly metadata: { readonly name: string } }[];
  }
  const { items } = await cluster.get<Nodes>("/api/v1/nodes");
  const found = new Map<string, ContainerUse>();
  for (const { metadata } of items) {
    const { pods } = await cluster.get<Summary>(`/api/v1/nodes/${metadata.name}/proxy/stats/summary`);
    for (const { podRef, containers } of pods) {
      const { memory, cpu } = containers?.find(({ name }) => name === container) ?? {};
      if (podRef.namespace !== namespace || !memory?.usageBytes || !cpu?.usageCoreNanoSeconds) continue;
      found.set(podRef.name, {
        usage: memory.usageBytes,
        anonymous: memory.rssBytes ?? NaN,
        cpu: cpu.usageCoreNanoSeconds / 1e9,
        at: Date.parse(cpu.time),
      });
    }
  }
  return found;
}

type Uses = ReadonlyMap<string, ContainerUse>;

function range(values: readonly number[], digits: number): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return `${least.toFixed(digits)} to ${most.toFixed(digits)}`;
}

/** Describes the containers' usage between two samples; undefined if no container was sampled twice. */
export function describeRest(before: Uses, after: Uses): string | undefined {
  const both = [...after].flatMap(([pod, now]) => {
    const earlier = before.get(pod);
    return earlier && now.at > earlier.at ? [{ earlier, now }] : [];
  });
  if (both.length === 0) return undefined;
  const mebibytes = (read: (use: ContainerUse) => number): string => {
    const values = both.map(({ now }) => read(now) / 2 ** 20);
    return `${range(values, 1)} MiB`;
  };
  const seconds = both.map(({ earlier, now }) => (now.at - earlier.at) / 1_000);
  const shares = both.map(({ earlier, now }) => ((now.cpu - earlier.cpu) / (now.at - earlier.at)) * 1e6);
  const memory = `memory ${mebibytes(({ usage }) => usage)}, of it anonymous ${mebibytes(({ anonymous }) => anonymous)}`;
  return `${both.length} agents over ${range(seconds, 0)} s: ${memory}; CPU ${range(shares, 1)} thousandths of a core`;
}
