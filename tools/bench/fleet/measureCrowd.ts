import { setTimeout as pass } from "node:timers/promises";
import type { NumberedValidators } from "../../../testkit/cluster/NumberedValidators.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { BenchServer } from "../server/openServer.ts";
import { AgentCrowd } from "./AgentCrowd.ts";
import { rates, type Rates, type ServerMeter } from "./ServerMeter.ts";

export interface Change {
  /** ConfigMap requests of all agents. */
  readonly requests: number;
  /** Per agent, in addition to the bytes at rest. */
  readonly bytes: number;
  /** Until all agents saw the change. */
  readonly seconds: number;
  /** CPU milliseconds until then, per agent and for the API server. */
  readonly agentTime: number;
  readonly serverTime: number;
}

interface TakeOver {
  /** From the end of the leader to the next one. */
  readonly seconds: number;
  /** Per second, from all agents. */
  readonly requests: number;
}

export interface Crowd {
  readonly rest: readonly Rates[];
  /** Millicores per agent at rest, in each period. */
  readonly agentRest: readonly number[];
  readonly changes: readonly Change[];
  readonly takeOvers: readonly TakeOver[];
}

export interface CrowdOptions {
  readonly server: BenchServer;
  readonly fleet: NumberedValidators;
  readonly meter: ServerMeter;
  /** Bytes per second for the server's own Lease. */
  readonly ownBytes: number;
  readonly agents: number;
}

/** Until each first watch has ended, and each agent that is not a candidate reads the Lease only once a minute. */
const settling = 75_000;

/** Milliseconds. An agent that is no candidate reads the Lease once in this time. */
const period = 60_000;

/** Milliseconds to keep counting after all agents saw a change. */
const aftermath = 3_000;

/** Measures a fleet at rest for a period, then during single address changes, then kills the leader. */
export async function measureCrowd(
  scene: CrowdOptions,
  { changes }: { readonly changes: number },
  say: (line: string) => void,
): Promise<Crowd> {
  const { agents, fleet, server } = scene;
  say(`starting ${agents} agents`);
  const crowd = new AgentCrowd(server.kubeconfig, fleet.pods(agents));
  try {
    await crowd.started();
    say(`at rest for ${(settling + period) / 1000} s`);
    await pass(settling);
    const [from, before] = [await scene.meter.read(), await crowd.processorTime()];
    await pass(period);
    const agentRest = [((await crowd.processorTime()) - before) / agents / (period / 1000)];
    const rest = [rates(from, await scene.meter.read(), scene.ownBytes)];
    say(`${changes} changes, then a failover`);
    const changed: Change[] = [];
    for (let round = 1; round <= changes; round += 1) changed.push(await change(scene, crowd, rest, round));
    const takeOvers = [await takeOver(scene, crowd)];
    return { rest, agentRest, changes: changed, takeOvers };
  } finally {
    await crowd.stop();
  }
}

async function takeOver({ meter, ownBytes }: CrowdOptions, crowd: AgentCrowd): Promise<TakeOver> {
  const from = await meter.read();
  const seconds = await crowd.takeOver();
  return { seconds, requests: rates(from, await meter.read(), ownBytes).requests };
}

async function change(
  { fleet, meter, ownBytes, agents }: CrowdOptions,
  crowd: AgentCrowd,
  rest: readonly Rates[],
  round: number,
): Promise<Change> {
  crowd.expectChange();
  const before = await crowd.processorTime();
  const from = await meter.read();
  await fleet.move(round, round);
  const moved = performance.now();
  await eventually("all agents see the change", 120_000, () => crowd.allChanged());
  const seconds = (performance.now() - moved) / 1000;
  const agentTime = ((await crowd.processorTime()) - before) / agents;
  const serverTime = (await meter.read()).processor - from.processor;
  await pass(aftermath);
  const to = await meter.read();
  const lasted = (to.at - from.at) / 1000;
  const usual = rest.reduce((sum, { otherBytes }) => sum + otherBytes, 0) / rest.length;
  const bytes = (rates(from, to, ownBytes).otherBytes - usual) * lasted;
  return {
    requests: to.listRequests - from.listRequests,
    bytes: bytes / agents,
    seconds,
    agentTime,
    serverTime,
  };
}
