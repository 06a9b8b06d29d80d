import { compareWritten, type Written } from "../read/readEndpointSlice.ts";

/** An address at which a slice lists a validator's Core. */
export interface ObservedAddress extends Written {
  readonly namespace: string;
  readonly pod: string | undefined;
  readonly ip: string;
  readonly port: number;
  readonly serving: boolean;
  /** An advertised address, which no slice can outdate. */
  readonly advertised: boolean;
}

/** Positive if `a` is better evidence: advertised, then serving, then written later. */
function compareEvidence(a: ObservedAddress, b: ObservedAddress): number {
  if (a.advertised || b.advertised) return Number(a.advertised) - Number(b.advertised);
  return Number(a.serving) - Number(b.serving) || compareWritten(a, b);
}

/**
 * The best evidence for a pod at an IP address. Ports are ignored: two Services can expose an address at two ports,
 * and a pod must not change its port whenever one of their slices is written.
 */
function evidenceOf(addresses: readonly ObservedAddress[]): (address: ObservedAddress) => ObservedAddress {
  const best = new Map<string, ObservedAddress>();
  const keyOf = ({ namespace, pod, ip }: ObservedAddress): string => `${namespace}/${pod ?? ""} ${ip}`;
  for (const address of addresses) {
    const known = best.get(keyOf(address));
    if (!known || compareEvidence(address, known) > 0) best.set(keyOf(address), address);
  }
  return (address) => best.get(keyOf(address)) ?? address;
}

function claims({ namespace, pod, ip, port }: ObservedAddress): readonly string[] {
  const endpoint = `${namespace}/address ${ip}:${port}`;
  return pod === undefined ? [endpoint] : [endpoint, `${namespace}/pod ${pod}`];
}

/** True if each address names a pod, and no two share a pod or an IP address. This usual case needs no ranking. */
export function areDistinct(addresses: readonly Pick<ObservedAddress, "ip" | "pod">[]): boolean {
  const [pods, ips] = [new Set<string>(), new Set<string>()];
  for (const { ip, pod } of addresses) {
    if (pod === undefined) return false;
    pods.add(pod);
    ips.add(ip);
  }
  return pods.size === addresses.length && ips.size === addresses.length;
}

/**
 * Removes contradictions, best evidence first: within a namespace, a pod has one address and an address has one pod.
 * EndpointSlices may list a moved pod at both addresses, or a reused address with its former pod (Kubernetes 1.37,
 * "Duplicate endpoints": readers must expect an endpoint in several slices). The better evidence wins, then the
 * earlier entry. Entries without a pod rank last.
 */
export function dropStale<T extends ObservedAddress>(addresses: readonly T[]): readonly T[] {
  if (addresses.length < 2 || areDistinct(addresses)) return addresses;
  const best = evidenceOf(addresses);
  const ranked = addresses.toSorted(
    (a, b) => Number(b.pod !== undefined) - Number(a.pod !== undefined) || compareEvidence(best(b), best(a)),
  );
  const taken = new Set<string>();
  return ranked.filter((address) => {
    const wanted = claims(address);
    const free = wanted.every((claim) => !taken.has(claim));
    if (free) for (const claim of wanted) taken.add(claim);
    return free;
  });
}
