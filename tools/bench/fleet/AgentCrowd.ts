import { eventually } from "../../../testkit/time/eventually.ts";
import type { Milestone } from "../agents/MilestoneLog.ts";
import { Program } from "../measure/Program.ts";

const inProcess = 100;

/** Number of candidates in a large fleet. Each has a process that can be killed. */
const candidateCount = 7;

/** Runs many agents in a few processes and tracks their progress. */
export class AgentCrowd {
  readonly #programs = new Set<Program>();
  #leader: Program | undefined;
  readonly #synced = new Set<string>();
  readonly #changed = new Set<string>();
  readonly #size: number;

  /** Starts an agent for each pod. The candidates for leader must come first. */
  constructor(kubeconfig: string, pods: readonly string[]) {
    this.#size = pods.length;
    for (const pod of pods.slice(0, candidateCount)) this.#start(kubeconfig, [pod]);
    for (let first = candidateCount; first < pods.length; first += inProcess)
      this.#start(kubeconfig, pods.slice(first, first + inProcess));
  }

  #start(kubeconfig: string, pods: readonly string[]): void {
    const args = [`--kubeconfig=${kubeconfig}`, `--pods=${pods.join(",")}`];
    const program = new Program(process.execPath, ["tools/bench/agents/main.ts", ...args], {});
    program.onLine((line) => this.#hear(program, JSON.parse(line) as Milestone));
    this.#programs.add(program);
  }

  /** Resolves once each agent has its view. */
  async started(): Promise<void> {
    await eventually("all agents have their view", 600_000, () => this.#synced.size === this.#size);
  }

  /** Resets the count of agents that saw a change. */
  expectChange(): void {
    this.#changed.clear();
  }

  /** True once all agents have seen a change since `expectChange`. */
  allChanged(): boolean {
    return this.#changed.size === this.#size;
  }

  /** CPU time of all agents, in milliseconds. */
  async processorTime(): Promise<number> {
    const times = await Promise.all(Array.from(this.#programs, (program) => program.processorTime()));
    return times.reduce((sum, time) => sum + time, 0);
  }

  /** Kills the leader; resolves with the seconds until another agent leads. */
  async takeOver(): Promise<number> {
    const killed = this.#leader;
    if (!killed) throw new Error("no agent leads");
    const began = performance.now();
    this.#programs.delete(killed);
    await killed.stop("SIGKILL");
    await eventually("another agent leads", 120_000, () => this.#leader !== killed);
    return (performance.now() - began) / 1000;
  }

  async stop(): Promise<void> {
    await Promise.all(Array.from(this.#programs, (program) => program.stop("SIGKILL")));
  }

  #hear(program: Program, { agent, event }: Milestone): void {
    if (event === "leader.acquired") this.#leader = program;
    if (event === "discovery.synced") this.#synced.add(agent);
    if (event === "discovery.changed") this.#changed.add(agent);
  }
}
