import { setTimeout as pass } from "node:timers/promises";
import type { ConfigMap } from "../../../lib/kube/KubeObject.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { PublishingCandidate } from "../../../testkit/programs/PublishingCandidate.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eachCall } from "../../../testkit/api/eachCall.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { AgentsOnServer } from "../../../testkit/programs/AgentsOnServer.ts";
import type { Figure } from "../../report/Figure.ts";
import { timeOf } from "../measure/timeOf.ts";

interface DelaySettings {
  readonly validators: number;
  readonly writes: number;
}

/** Milliseconds from winning the Lease to the first write, for one leader after another. */
async function firstWrites(
  control: ControlPlane,
  { chart }: AgentsOnServer,
  writes: number,
): Promise<number[]> {
  const took: number[] = [];
  for (let round = 1; round <= writes; round += 1) {
    const { identity, token } = await chart.agent(`publisher-${round}`);
    const leader = new PublishingCandidate({
      connection: control.connection(token),
      identity,
      namespace: chart.peers,
    });
    leader.see([makePeer(round)]);
    leader.start();
    try {
      const wroteAt = await eventually("it has written", longPatience, () => leader.wroteAt);
      took.push(wroteAt - (leader.leadsSince ?? Number.NaN));
    } finally {
      await leader.stop();
    }
  }
  return took;
}

/** Milliseconds from a slice's change to the list. Changes follow at once, so each waits out the pause between writes. */
async function publications(scene: AgentsOnServer, { validators, writes }: DelaySettings): Promise<number[]> {
  const list = { apiVersion: "v1", kind: "ConfigMap", namespace: scene.chart.peers, name: "stellar-peers" };
  const change = async (number: number): Promise<void> => {
    const address = await scene.fleet.move(number % validators, 1 + Math.floor(number / validators));
    await eventually(`${address} is published`, longPatience, async () => {
      const { data } = await scene.admin.get<ConfigMap>(list, eachCall);
      return data?.["peers.txt"]?.includes(`${address}:`);
    });
  };
  await change(0);
  const took: number[] = [];
  for (let number = 1; number <= writes; number += 1) took.push(await timeOf(() => change(number)));
  return took;
}

/** The highest age of any agent's watch cache, in milliseconds, over a rest that outlasts a watch. */
async function oldestCache({ agents }: AgentsOnServer): Promise<number> {
  let oldest = 0;
  for (const end = performance.now() + 65_000; performance.now() < end; await pass(250))
    oldest = Math.max(oldest, ...agents.map((agent) => agent.viewAge()));
  return oldest;
}

/** Delays of three agents behind the fence. They are mostly the agents' own timers, so they are times, not ratios. */
export async function measureDelays(
  control: ControlPlane,
  settings: DelaySettings,
  say: (line: string) => void,
): Promise<readonly Figure[]> {
  const figure = (what: string, values: readonly number[]): Figure => {
    return { part: "delays", what, of: "agent", unit: "ms", values };
  };
  const scene = await AgentsOnServer.install(control);
  try {
    say(`${settings.writes} leaders in turn`);
    const first = await firstWrites(control, scene, settings.writes);
    say(`${settings.writes} changes, one a second`);
    scene.fleet.namesPods = false;
    await scene.fleet.create(settings.validators);
    for (let count = 0; count < 3; count += 1) await scene.start();
    const published = await publications(scene, settings);
    say("a minute at rest");
    return [
      figure("from winning the Lease to the first write", first),
      figure("from a slice's change to the list", published),
      figure("oldest watch cache at rest", [await oldestCache(scene)]),
    ];
  } finally {
    await scene.close();
  }
}
