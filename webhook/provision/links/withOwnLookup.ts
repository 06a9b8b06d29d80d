import { isIP, type LookupFunction } from "node:net";
import { callbackify } from "node:util";
import type { KubeConnection } from "../../../lib/kube/KubeConnection.ts";
import type { Clock } from "../../../lib/runtime/Clock.ts";
import { type NameSources, resolveHost } from "../../../lib/runtime/resolveHost.ts";
import { withDeadline } from "../../../lib/runtime/withDeadline.ts";

/** Milliseconds. If only one address family gets an answer, this leaves half of a request's deadline to connect. */
const deadlineMs = 5_000;

async function resolveBoth(host: string, clock: Clock, sources: NameSources): Promise<readonly string[]> {
  try {
    // Node passes no signal to a lookup.
    const { signal } = new AbortController();
    const attempts = ([4, 6] as const).map((family) =>
      withDeadline(clock, deadlineMs, signal, (inner) => resolveHost(host, inner, { family, sources })),
    );
    const results = await Promise.allSettled(attempts);
    const found = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    return found.length > 0 ? found : await Promise.race(attempts);
  } catch (error) {
    throw new Error(`can't resolve ${host}: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}

/** Resolves the server's name with resolveHost, not getaddrinfo, so that a DNS server that hangs delays no other link. */
export function withOwnLookup(
  connection: KubeConnection,
  clock: Clock,
  sources: NameSources,
): KubeConnection {
  const lookup: LookupFunction = (host, { all }, done) => {
    callbackify(() => resolveBoth(host, clock, sources))((error, found) => {
      const addresses = (error ? [] : found).map((address) => ({ address, family: isIP(address) }));
      done(error, all ? addresses : (addresses[0]?.address ?? ""), addresses[0]?.family);
    });
  };
  return {
    server: connection.server,
    invalidate: () => connection.invalidate(),
    async credentials() {
      const { tls, ...rest } = await connection.credentials();
      return { ...rest, tls: { ...tls, lookup } };
    },
  };
}
