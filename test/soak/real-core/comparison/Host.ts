import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { runCommand } from "../../../../testkit/process/runCommand.ts";

export const routerAddress = "10.0.0.1";

/**
 * The hardware addresses of both ends of every link. Their neighbor entries are permanent, because the kernel's limit
 * of 1,024 learned ones is shared by all namespaces.
 */
const [routerEnd, hostEnd] = ["02:00:00:00:00:01", "02:00:00:00:00:02"];

export interface Program {
  readonly command: readonly string[];
  readonly directory: string;
  /** The file that its output is appended to. */
  readonly log: string;
  readonly environment?: Readonly<Record<string, string>>;
}

function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

/** A pod or a machine: a network namespace with one address and a link to the router. It ends with its processes. */
export class Host {
  readonly ip: string;
  /** Programs that ended unasked, with their exit codes. */
  readonly crashes: string[] = [];
  readonly #link: string;
  readonly #holder: ChildProcess;
  readonly #programs: ChildProcess[] = [];
  readonly #askedToEnd = new Set<ChildProcess>();

  private constructor(ip: string, link: string, holder: ChildProcess) {
    this.ip = ip;
    this.#link = link;
    this.#holder = holder;
  }

  static async open(ip: string, link: string): Promise<Host> {
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo; exec cat"], { stdio: "pipe" });
    await once(holder.stdout, "readable");
    const host = new Host(ip, link, holder);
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
    await runCommand(["nsenter", ...host.#enter, "ip", "-batch", "-"], { stdin: `${inside.join("\n")}\n` });
    return host;
  }

  run({ command, directory, environment, log }: Program): void {
    const output = openSync(log, "a");
    // This process holds the stopwatch and is the API server, so it must not wait behind hundreds of programs.
    const child = spawn("nsenter", [...this.#enter, "nice", ...command], {
      cwd: directory,
      env: { PATH: process.env["PATH"], ...environment },
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    child.once("exit", (code, signal) => {
      if (!this.#askedToEnd.has(child))
        this.crashes.push(`the program of ${log} ended with ${code ?? signal}`);
    });
    this.#programs.push(child);
  }

  /** Ends its programs as the kubelet does, so their sockets close. */
  async stopPrograms(): Promise<void> {
    const last = setTimeout(() => void this.#end(this.#programs, "SIGKILL"), 30_000);
    await this.#end(this.#programs, "SIGTERM");
    clearTimeout(last);
  }

  async stop(): Promise<void> {
    await this.stopPrograms();
    await this.kill();
  }

  /** Cuts the link before its programs end, so no peer sees a FIN or a reset. */
  async vanish(): Promise<void> {
    await runCommand(["ip", "link", "delete", this.#link]);
    await this.kill();
  }

  async kill(): Promise<void> {
    await this.#end([...this.#programs, this.#holder], "SIGKILL");
  }

  get #enter(): readonly string[] {
    return ["--target", String(this.#holder.pid), "--net"];
  }

  async #end(children: readonly ChildProcess[], signal: NodeJS.Signals): Promise<void> {
    for (const child of children) this.#askedToEnd.add(child);
    const running = children.filter((child) => !hasEnded(child));
    const exits = running.map((child) => once(child, "exit"));
    for (const child of running) child.kill(signal);
    await Promise.all(exits);
  }
}
