import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { StartedControlPlane } from "../../../testkit/api/control-plane/startControlPlane.ts";
import { eventually, patience } from "../../../testkit/time/eventually.ts";

const both = ["etcd", "kube-apiserver"];

/** A backup of etcd's files. After a restore, the API server has lost later writes and its revisions go back. */
export class ServerBackup {
  readonly #control: StartedControlPlane;

  private constructor(control: StartedControlPlane) {
    this.#control = control;
  }

  static async take(control: StartedControlPlane): Promise<ServerBackup> {
    const { running, servers } = control;
    servers.command({ name: "etcd", action: "SIGSTOP" });
    await cp(join(running.directory, "etcd"), join(running.directory, "backup"), { recursive: true });
    servers.command({ name: "etcd", action: "SIGCONT" });
    return new ServerBackup(control);
  }

  async restore(): Promise<void> {
    const { running, servers } = this.#control;
    const ended = new Set<string>();
    servers.onEnd = (name) => ended.add(name);
    for (const name of both) servers.command({ name, action: "SIGKILL" });
    await eventually("the servers have ended", patience, () => ended.size === both.length);
    const data = join(running.directory, "etcd");
    await rm(data, { recursive: true });
    await cp(join(running.directory, "backup"), data, { recursive: true });
    for (const name of both) servers.command({ name, action: "start" });
  }
}
