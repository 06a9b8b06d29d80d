import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { Host } from "../../../../testkit/core/real/Host.ts";
import { runCommand } from "../../../../testkit/process/runCommand.ts";

export const routerAddress = "10.0.0.1";

/**
 * The hardware addresses of both ends of every link. Their neighbor entries are permanent, because the kernel's limit
 * of 1,024 learned ones is shared by all namespaces.
 */
const [routerEnd, hostEnd] = ["02:00:00:00:00:01", "02:00:00:00:00:02"];

/** The options of nsenter(1) for the network namespace of this process. */
function enter({ pid }: ChildProcess): readonly string[] {
  return ["--target", String(pid), "--net"];
}

/** A host in a network namespace of its own, with one address and a link to the router. */
export class RoutedHost extends Host {
  readonly #link: string;
  /** The process that keeps the namespace while no program runs. */
  readonly #holder: ChildProcess;

  private constructor(ip: string, link: string, holder: ChildProcess) {
    // This process holds the stopwatch and is the API server, so it must not wait behind hundreds of programs.
    super(ip, ["nsenter", ...enter(holder), "nice"]);
    this.#link = link;
    this.#holder = holder;
  }

  static async open(ip: string, link: string): Promise<RoutedHost> {
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo; exec cat"], { stdio: "pipe" });
    await once(holder.stdout, "readable");
    const outside = [
      `link add name ${link} address ${routerEnd} type veth peer name eth0 address ${hostEnd} netns ${holder.pid}`,
      `link set ${link} addrgenmode none up`,
      `route add ${ip}/32 dev ${link} src ${routerAddress}`,
      `neighbor add ${ip} lladdr ${hostEnd} dev ${link} nud permanent`,
    ];
    const inside = [
      "link set lo up",
      "link set eth0 addrgenmode none up",
      `address add ${ip}/32 dev eth0`,
      `route add default via ${routerAddress} dev eth0 onlink`,
      `neighbor add ${routerAddress} lladdr ${routerEnd} dev eth0 nud permanent`,
    ];
    await runCommand(["ip", "-batch", "-"], { stdin: `${outside.join("\n")}\n` });
    await runCommand(["nsenter", ...enter(holder), "ip", "-batch", "-"], { stdin: `${inside.join("\n")}\n` });
    return new RoutedHost(ip, link, holder);
  }

  /** Cuts the link before its programs end, so no peer sees a FIN or a reset. */
  async vanish(): Promise<void> {
    await runCommand(["ip", "link", "delete", this.#link]);
    await this.kill();
  }

  override async kill(): Promise<void> {
    await Promise.all([this.killPrograms(), this.killPrograms([this.#holder])]);
  }
}
