import { systemClock } from "../../../lib/runtime/Clock.ts";
import type { RunningAgent } from "../../../testkit/cluster/Kubelet.ts";
import type { ProcessCircumstances } from "../../../testkit/process/ManagedProcess.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import type { SeededRandom } from "../../../testkit/time/SeededRandom.ts";
import type { ChaosCluster } from "./ChaosCluster.ts";

/** Delay before a process is restarted, in milliseconds. */
const pauses = [500, 4_000] as const;
/** Expected exits. A program exits with 0 on SIGTERM. */
const asked = new Set(["SIGKILL", "0"]);

/** Restarts processes that exit, as a cluster does, and records unexpected exits. */
export class Restarter {
  readonly crashes: string[] = [];
  readonly #cluster: ChaosCluster;
  readonly #random: SeededRandom;
  readonly #seen = new WeakSet<object>();
  /** Processes that were sent SIGTERM. */
  readonly #ending = new WeakSet<object>();
  #resuming: Promise<unknown>[] = [];

  constructor(cluster: ChaosCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    cluster.control.servers.onEnd = (name) =>
      void this.#later(() => cluster.control.servers.command({ name, action: "start" }));
  }

  /** Supervises agents and webhook replicas until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for (const agent of this.#cluster.agents()) this.#check(agent);
      for (const [name, { process }] of this.#cluster.webhooks)
        if (!process.alive) await this.killWebhook(name);
      await systemClock.sleep(250, signal).catch(() => undefined);
    }
    await Promise.allSettled(this.#resuming);
  }

  async kill(agent: RunningAgent, circumstances?: ProcessCircumstances): Promise<void> {
    this.#seen.add(agent.process);
    agent.process.kill("SIGKILL");
    await agent.process.exited;
    await this.#later(() => this.#restart(agent, circumstances));
  }

  /** Sends SIGTERM. A running program exits with 0; the signal kills a program that is still loading. */
  end({ process }: RunningAgent): void {
    this.#ending.add(process);
    process.kill("SIGTERM");
  }

  async killWebhook(name: string): Promise<void> {
    const { process } = this.#cluster.webhooks.get(name) ?? {};
    if (!process || this.#seen.has(process)) return;
    this.#seen.add(process);
    if (!process.alive) this.#note(name, await process.exited);
    process.kill("SIGKILL");
    await process.exited;
    await this.#later(() => this.#cluster.startWebhook(name));
  }

  /** Resumes a validator once injection works, because a pod that starts without an agent never gets one. */
  async resume(name: string): Promise<void> {
    const injects = (): Promise<boolean> => this.#cluster.injects();
    const resuming = eventually(`pods are injected, for ${name} to come back`, longPatience, injects)
      .catch((error: unknown) => void this.crashes.push(String(error)))
      .then(() => this.#cluster.suspend(name, false));
    this.#resuming.push(resuming);
    await resuming;
  }

  async resumed(): Promise<void> {
    await Promise.allSettled(this.#resuming);
  }

  #check(agent: RunningAgent): void {
    const { process } = agent;
    if (process.alive || this.#seen.has(process)) return;
    this.#seen.add(process);
    void process.exited.then(async (exit) => {
      if (exit.signal !== "SIGTERM" || !this.#ending.has(process)) this.#note(agent.name, exit);
      await this.#later(() => this.#restart(agent));
    });
  }

  #restart(agent: RunningAgent, circumstances?: ProcessCircumstances): void {
    if (this.#cluster.agents().includes(agent) && !agent.process.alive) agent.restart(circumstances);
  }

  #note(
    name: string,
    { code, signal }: { readonly code: number | null; readonly signal: string | null },
  ): void {
    const how = String(signal ?? code);
    if (!asked.has(how)) this.crashes.push(`${name} ended unasked: ${how}`);
  }

  async #later(act: () => void | Promise<void>): Promise<void> {
    const { signal } = this.#cluster;
    await systemClock.sleep(this.#random.integer(...pauses), signal).catch(() => undefined);
    if (!signal.aborted) await act();
  }
}
