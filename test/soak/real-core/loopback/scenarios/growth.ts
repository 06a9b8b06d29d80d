import { freePort } from "../../../../../testkit/network/freePort.ts";
import { NetworkView } from "../NetworkView.ts";
import type { LoopbackNetwork, Start } from "../LoopbackNetwork.ts";
import type { Scenario, ScenarioRun } from "../ScenarioRun.ts";

/** Timeout in milliseconds. The bars are shorter. */
const patience = 120_000;

/** Milliseconds from when the last Core answers. */
const bars = { component: 15_000, ledgers: 15_000 };

/** Measures how Cores that just started together, with no known peers, connect and begin to close ledgers. */
async function measureGrowth(
  run: ScenarioRun,
  network: LoopbackNetwork,
  { answered, at }: Start,
): Promise<void> {
  const { find, progress } = run;
  const view = new NetworkView(network);
  const count = network.validators.length;
  find.recordTime("all Cores answer, from the last start", answered - at);
  await progress.until(
    "one component",
    patience,
    () => view.components(at).length === 1,
    () => `(${view.components(at).length} components, ${view.connections()} connections)`,
  );
  find.recordTime("first dial, from the last start", view.dialedAfter(at));
  find.within("one component, from the last answer", performance.now() - answered, bars.component);
  await progress.until(
    "every Core closes a ledger",
    patience,
    () => view.closing(at).length === count,
    () => `(${view.closing(at).length} of ${count}, ${view.connections()} connections)`,
  );
  find.within("every Core closes a ledger, from the last answer", performance.now() - answered, bars.ledgers);
  await run.healthy(view, at);
  find.recordTime("every agent calls its Core healthy, from the last answer", performance.now() - answered);
  find.recordTime("the list is published, from the last start", view.publishedAfter(at));
  find.record("connections", `${view.connections()} of ${(count * (count - 1)) / 2}`);
  find.record("dials", view.dials(at));
  find.equals("components at the end", view.components(at).length, 1);
  // Twelve Cores share the machine's CPUs. If a Core does not respond for 5 s, the agents are not at fault.
  find.record("times that an agent calls its Core unhealthy", view.unhealthy(at).length);
}

export const birth: Scenario = {
  name: "birth",
  title: "twelve Cores start at genesis, all at once, and know nobody",
  play: async (run) => {
    const network = await run.open({ count: 12, acceptsReloads: false });
    await measureGrowth(run, network, await run.start(network));
  },
};

/** Milliseconds. Long enough that a restarted Core's last ledger is too old for it to be healthy. */
const outage = 20_000;

export const outageOfAll: Scenario = {
  name: "outage",
  title:
    "twelve Cores and their agents end, and start at other addresses with nobody in their tables of peers",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 12, acceptsReloads: false });
    const view = new NetworkView(network);
    const { at } = await run.start(network);
    await run.healthy(view, at);
    const forgotten = await progress.during("all end", async () => {
      await Promise.all(network.validators.map((validator) => validator.crash()));
      let peers = 0;
      for (const { core } of network.validators) {
        peers += await core.forgetPeers();
        await core.reconfigure({ peerPort: await freePort() });
      }
      return peers;
    });
    find.record("known peers that were forgotten", forgotten);
    await progress.pass(`nobody runs, ledger ${view.ledger}`, outage);
    await measureGrowth(run, network, await run.start(network));
  },
};
