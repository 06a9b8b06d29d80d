interface Node {
  readonly address: string;
  /** Addresses of its connected peers. */
  readonly connected: readonly string[];
}

/** Returns a network's connected components as lists of addresses. A connection counts if either side reports it. */
export function findComponents(nodes: readonly Node[]): readonly (readonly string[])[] {
  const neighbours = new Map(nodes.map(({ address }) => [address, new Set<string>()]));
  for (const { address, connected } of nodes)
    for (const other of connected) {
      neighbours.get(other)?.add(address);
      if (neighbours.has(other)) neighbours.get(address)?.add(other);
    }
  const seen = new Set<string>();
  const reach = (address: string): string[] => {
    if (seen.has(address)) return [];
    seen.add(address);
    return [address, ...[...(neighbours.get(address) ?? [])].flatMap(reach)];
  };
  return nodes.map(({ address }) => reach(address)).filter((component) => component.length > 0);
}
