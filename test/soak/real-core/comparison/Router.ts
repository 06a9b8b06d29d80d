import { open, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { runCommand } from "../../../../testkit/process/runCommand.ts";
import { RoutedHost, routerAddress } from "./RoutedHost.ts";

/**
 * The first two bytes of each kind of address. The third is the network's number. Core takes 198.18.0.0/15, which is
 * reserved for benchmarks (RFC 2544), for public, and shares such addresses with its peers.
 */
export const ranges = {
  pod: "10.244",
  service: "10.96",
  publicPeer: "198.18",
  privatePeer: "172.16",
  caller: "198.19",
} as const;

/**
 * Outside peers only accept calls, and callers only call pods: Cores that represent the public network don't form a
 * mesh.
 */
const refusedCalls = [
  ["-s", `${ranges.publicPeer}.0.0/16`],
  ["-s", `${ranges.privatePeer}.0.0/16`],
  ["-d", `${ranges.caller}.0.0/16`],
  ["-s", `${ranges.caller}.0.0/16`, "-d", `${ranges.publicPeer}.0.0/16`],
];

/** The hosts file keeps this size, so that a reader never finds it truncated. */
const hostsBytes = 65_536;

/**
 * Turns this process's network namespace into the router between hosts, with no route out. It also plays kube-proxy
 * and the cluster's DNS. Packets for an address that no host has vanish.
 */
export class Router {
  readonly #hostsFile: string;
  readonly #names = new Map<string, string>();
  readonly #backends = new Map<string, string>();
  #links = 0;

  private constructor(hostsFile: string) {
    this.#hostsFile = hostsFile;
  }

  /** Needs new network and mount namespaces, as `runIsolated` makes them, and refuses to touch a network in use. */
  static async open(directory: string): Promise<Router> {
    if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0)
      throw new Error("this process has no namespaces of its own; run `npm run test:long -- core`");
    const commands = [
      "link set lo up",
      `address add ${routerAddress}/32 dev lo`,
      // A Service without a backend refuses connections, as with kube-proxy.
      `route add local ${ranges.service}.0.0/16 dev lo`,
      "route add blackhole default",
    ];
    await runCommand(["ip", "-batch", "-"], { stdin: `${commands.join("\n")}\n` });
    await writeFile("/proc/sys/net/ipv4/ip_forward", "1");
    for (const match of refusedCalls) await refuseCalls(match);
    const files = { hosts: "\n".repeat(hostsBytes), "nsswitch.conf": "hosts: files\n" };
    for (const [name, text] of Object.entries(files)) {
      await writeFile(join(directory, name), text);
      await runCommand(["mount", "--bind", join(directory, name), join("/etc", name)]);
    }
    return new Router(join(directory, "hosts"));
  }

  addHost(ip: string): Promise<RoutedHost> {
    this.#links += 1;
    return RoutedHost.open(ip, `host${this.#links}`);
  }

  /** Sends new connections to a Service's address to `backend`, or refuses them if there is none. */
  async forward(service: string, backend: string | undefined): Promise<void> {
    const change = (action: string, to: string): Promise<void> =>
      iptables("-t", "nat", action, "PREROUTING", "-d", service, "-j", "DNAT", "--to-destination", to);
    const former = this.#backends.get(service);
    if (backend !== undefined) await change("-I", backend);
    if (former !== undefined) await change("-D", former);
    if (backend === undefined) this.#backends.delete(service);
    else this.#backends.set(service, backend);
  }

  /** Lets one host call another, whatever their kinds. */
  async allow(from: string, to: string): Promise<void> {
    await iptables("-I", "FORWARD", "-s", from, "-d", to, "-j", "ACCEPT");
  }

  /** Refuses a host's calls to other hosts, as a NetworkPolicy may. It still accepts calls. */
  async forbidCalls(from: string): Promise<void> {
    await refuseCalls(["-s", from]);
  }

  /** Drops all that a host sends to other hosts until `act` settles. This process still reaches it. */
  async mute(ip: string, act: () => Promise<void>): Promise<void> {
    await dropDuring(["-s", ip], act);
  }

  /** Drops all packets between two groups of hosts until `act` settles. */
  async partition(one: readonly string[], other: readonly string[], act: () => Promise<void>): Promise<void> {
    await dropDuring(["-s", one.join(), "-d", other.join()], () =>
      dropDuring(["-s", other.join(), "-d", one.join()], act),
    );
  }

  /** Gives this process another address. */
  async addAddress(ip: string): Promise<void> {
    await runCommand(["ip", "address", "add", `${ip}/32`, "dev", "lo"]);
  }

  /** Points a DNS name at `ip`, or removes it. No cache delays that. */
  async name(name: string, ip: string | undefined): Promise<void> {
    if (ip === undefined) this.#names.delete(name);
    else this.#names.set(name, ip);
    const file = await open(this.#hostsFile, "r+");
    try {
      const lines = [...this.#names].map(([host, address]) => `${address} ${host}\n`);
      await file.write(lines.join("").padEnd(hostsBytes, "\n"), 0);
    } finally {
      await file.close();
    }
  }
}

async function dropDuring(match: readonly string[], act: () => Promise<void>): Promise<void> {
  const rule = ["FORWARD", ...match, "-j", "DROP"];
  await iptables("-I", ...rule);
  try {
    await act();
  } finally {
    await iptables("-D", ...rule);
  }
}

async function refuseCalls(match: readonly string[]): Promise<void> {
  await iptables("-A", "FORWARD", ...match, "-p", "tcp", "--syn", "-j", "REJECT");
}

async function iptables(...rule: readonly string[]): Promise<void> {
  await runCommand(["iptables", "--wait", ...rule]);
}
