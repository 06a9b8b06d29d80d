import { Resolver } from "node:dns/promises";
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";

/** Where names come from. */
export interface NameSources {
  /** Paths of hosts(5) and resolv.conf(5). */
  readonly hosts: string;
  readonly resolvConf: string;
  /** `ip:port` of DNS servers that replace those of /etc/resolv.conf. */
  readonly servers?: readonly string[];
}

interface ResolveOptions {
  readonly family: 4 | 6;
  readonly sources: NameSources;
}

export const systemNames: NameSources = { hosts: "/etc/hosts", resolvConf: "/etc/resolv.conf" };

/**
 * After three quick answers, c-ares 1.34 shortens its timeout to 250 ms (ares_metrics.c), and doubles it with each try.
 * Six tries outlast the caller's deadline, so a slow name still resolves after its search domains have failed quickly.
 */
const retries = { timeout: 1_000, tries: 6 };

/** Answers after which the next search domain is tried, as in glibc's res_search. EBADNAME: the name got too long. */
const misses = new Set(["ENOTFOUND", "ENODATA", "ESERVFAIL", "EREFUSED", "EBADNAME"]);

/** The words of each line, without comments. */
function linesOf(text: string): readonly (readonly string[])[] {
  return text.split("\n").map((line) => line.replace(/[#;].*/, "").match(/\S+/g) ?? []);
}

/** The addresses that the text of a hosts file gives a name. */
export function findInHosts(text: string, host: string, family: 4 | 6 = 4): readonly string[] {
  const wanted = host.toLowerCase().replace(/\.$/, "");
  return linesOf(text.toLowerCase()).flatMap(([ip = "", ...names]) =>
    isIP(ip) === family && names.includes(wanted) ? [ip] : [],
  );
}

/** The full names to ask for, in the order that `search`, `domain` and `ndots` of a resolv.conf give. */
export function searchNames(resolvConf: string, host: string): readonly string[] {
  if (host.endsWith(".")) return [host.slice(0, -1)];
  const lines = linesOf(resolvConf);
  const [, ...domains] = lines.findLast(([key]) => key === "search" || key === "domain") ?? [];
  const options = lines.filter(([key]) => key === "options").flat();
  const ndots = Number(options.findLast((option) => /^ndots:\d+$/.test(option))?.slice("ndots:".length) ?? 1);
  const searched = domains.map((domain) => `${host}.${domain}`.replace(/\.+$/, ""));
  const dots = host.split(".").length - 1;
  return [...new Set(dots >= ndots ? [host, ...searched] : [...searched, host])];
}

async function askDns(
  resolver: Resolver,
  family: 4 | 6,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  let failure: string | undefined;
  for (const name of names) {
    signal.throwIfAborted();
    try {
      const found = await (family === 4 ? resolver.resolve4(name) : resolver.resolve6(name));
      if (found.length > 0) return found;
    } catch (error) {
      signal.throwIfAborted();
      const { code = "" } = error as NodeJS.ErrnoException;
      if (!misses.has(code)) throw new Error(`no DNS server answers (${code})`, { cause: error });
      if (code === "ESERVFAIL" || code === "EREFUSED") failure ??= `the DNS server failed (${code})`;
    }
  }
  throw new Error(failure ?? `DNS has no IPv${family} address for it (ENOTFOUND)`);
}

/**
 * Resolves a host to its sorted addresses as other programs of the pod do: /etc/hosts first, then DNS with the
 * search domains. Rejects if it has none. The caller sets the deadline.
 *
 * `dns.lookup` would do the same, but libuv runs only two getaddrinfo calls at a time and can't cancel them, so names
 * that get no answer would hold up all others. c-ares needs no thread, but Node applies neither file to its queries.
 */
export async function resolveHost(
  host: string,
  signal: AbortSignal,
  { family, sources }: ResolveOptions,
): Promise<readonly string[]> {
  const { hosts, resolvConf, servers } = sources;
  // The C library also treats a file that it can't read as empty.
  const read = (path: string): Promise<string> => readFile(path, "utf8").catch(() => "");
  const text = await read(hosts);
  const listed = findInHosts(text, host, family);
  if (listed.length > 0) return [...new Set(listed)].sort();
  // As in getaddrinfo without a family, an IPv4 entry hides what DNS has for IPv6.
  if (findInHosts(text, host).length > 0) throw new Error(`${hosts} gives it only IPv4 addresses`);
  const names = searchNames(await read(resolvConf), host);
  // One resolver for each host, because `cancel` ends all queries of a resolver.
  const resolver = new Resolver(retries);
  if (servers) resolver.setServers(servers);
  const cancel = (): void => resolver.cancel();
  signal.addEventListener("abort", cancel, { once: true });
  try {
    return [...new Set(await askDns(resolver, family, names, signal))].sort();
  } finally {
    signal.removeEventListener("abort", cancel);
  }
}
