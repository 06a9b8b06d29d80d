import { NetworkView } from "../NetworkView.ts";
import type { Scenario } from "../ScenarioRun.ts";
import type { ValidatorPod } from "../../ValidatorPod.ts";

/** Milliseconds. */
const connectedWithin = 5_000;

const recognizedWithin = 30_000;

/** Whether Core is connected to all planned peers that its agent sees. */
async function isConfirmed(validator: ValidatorPod): Promise<boolean> {
  const { apply, discovery } = await validator.status();
  return discovery.hash !== null && discovery.hash === apply.confirmed;
}

export const unlistedCore: Scenario = {
  name: "unlisted-core",
  title:
    "a fourth Core is not listed, like a watcher, and then listed at an address that it does not call from",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 3, acceptsReloads: false });
    const [...validators] = network.validators;
    const rest = new NetworkView(network, validators);
    const first = await run.start(network);
    await run.healthy(rest, first.at);
    const watcher = await progress.during("a database is made", () => network.add("v04"));
    const { answered, at } = await progress.during("it starts", () => network.startUnlisted([watcher]));
    const watch = network.watch(watcher);
    await progress.until(
      "it is connected to all three",
      60_000,
      () => watch.last(at)?.connected.length === 3,
    );
    find.within("connected to all three, from its answer", performance.now() - answered, connectedWithin);
    await progress.until(
      "it follows the network",
      90_000,
      () => Math.abs((watch.last(at)?.ledger ?? 0) - rest.ledger) <= 1 && watch.last(at)?.state === "Synced!",
      () => `(ledger ${watch.last(at)?.ledger ?? "?"} of ${rest.ledger})`,
    );
    find.recordTime("synced, from its answer", performance.now() - answered);
    const dials = rest.dials(at, watcher.core.address);
    find.equals("dials of it by the agents of the three", dials, 0);
    const listed = performance.now();
    // Core listens on all of 127.0.0.0/8, and its own calls come from 127.0.0.1.
    await watcher.report("127.0.0.2");
    const recognized = async (): Promise<number> =>
      (await Promise.all(validators.map(isConfirmed))).filter(Boolean).length;
    await progress.pass("the three see that it is listed", 1_000);
    await progress.until("the three know it by its node id", 60_000, async () => (await recognized()) === 3);
    find.within("known to all three by its node id", performance.now() - listed, recognizedWithin);
    await progress.pass("they run on", recognizedWithin);
    find.equals("still known", await recognized(), 3);
    find.none("of the three, agents that call a Core unhealthy", rest.unhealthy(at));
  },
};
