import type { EventName } from "../../../lib/runtime/Log.ts";
import { systemClock as clock } from "../../../lib/runtime/Clock.ts";
import { RunningAgent } from "../../../testkit/programs/RunningAgent.ts";
import { NumberedValidators } from "../../../testkit/cluster/NumberedValidators.ts";
import { MemoryApi } from "../../../testkit/api/memory/MemoryApi.ts";
import { openPeersObjects } from "../../../testkit/api/memory/openNamespace.ts";
import { eventually } from "../../../testkit/time/eventually.ts";

export interface Simulated {
  /** Until the one agent had its view. */
  readonly synced: number;
  /** From a change of one address until its view showed it. */
  readonly changed: number;
  /** The outcome of publishing. A list that is too large is truncated. */
  readonly outcome: "whole" | "cut";
}

/** Times one agent, in seconds, against the in-memory API server, whose own cost is negligible. */
export async function simulateFleet(validators: number): Promise<Simulated> {
  const api = new MemoryApi({ clock });
  const fleet = new NumberedValidators(api, "validators");
  await openPeersObjects(api, "validators");
  await fleet.create(validators);
  const began = performance.now();
  const own = Object.assign(api, { close: () => undefined });
  // The agent is a candidate.
  const identity = `validators/${fleet.pods(validators)[0]}/uid`;
  const agent = new RunningAgent({ api: own, identity, peers: "stellar-system" });
  const since = (from: number): number => (performance.now() - from) / 1000;
  const times = (event: EventName): number => agent.log.about(event).length;
  try {
    await eventually("the agent has its view", 120_000, () => agent.synced());
    const synced = since(began);
    await eventually("it has published", 120_000, () => times("peers.published") > 0);
    const before = times("discovery.changed");
    await clock.sleep(2_000, new AbortController().signal);
    const moved = performance.now();
    await fleet.move(1, 1);
    await eventually("its view has changed", 120_000, () => times("discovery.changed") > before);
    const outcome = agent.log.about("peers.published").at(-1)?.["peers"] === validators ? "whole" : "cut";
    return { synced, changed: since(moved), outcome };
  } finally {
    await agent.stop();
  }
}
