import { NetworkView } from "../NetworkView.ts";
import type { Scenario } from "../Scene.ts";

/** Milliseconds. */
const connectedWithin = 5_000;

const recognizedWithin = 30_000;

export const unlistedCore: Scenario = {
  name: "unlisted-core",
  title:
    "a fourth Core is not listed, like a watcher, and then listed at an address that it does not call from",
  play: async (scene) => {
    const { find, progress } = scene;
    const network = await scene.open({ count: 3, acceptsReloads: false });
    const [...validators] = network.validators;
    const rest = new NetworkView(network, validators);
    const first = await scene.start(network);
    await scene.healthy(rest, first.at);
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
    await network.list(watcher, "127.0.0.2");
    const recognized = (): number => validators.filter(({ confirmed }) => confirmed).length;
    await progress.pass("the three see that it is listed", 1_000);
    await progress.until("the three know it by its node id", 60_000, () => recognized() === 3);
    find.within("known to all three by its node id", performance.now() - listed, recognizedWithin);
    await progress.pass("they run on", recognizedWithin);
    find.equals("still known", recognized(), 3);
    find.none("of the three, agents that call a Core unhealthy", rest.unhealthy(at));
  },
};
