import { NetworkView } from "../NetworkView.ts";
import type { Scenario } from "../ScenarioRun.ts";

/** Milliseconds. */
const connectedWithin = 5_000;

const reloadWithin = 180_000;

const afterwards = 15_000;

const joinsAfter = 6;

export const lateJoiner: Scenario = {
  name: "late-joiner",
  title:
    "a fourth Core with an empty database joins three that run; config-reloads are accepted in Core's place",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 3, acceptsReloads: true });
    const rest = new NetworkView(network, [...network.validators]);
    const first = await run.start(network);
    await run.healthy(rest, first.at);
    await progress.until(
      `the network has closed ledger ${joinsAfter}`,
      60_000,
      () => rest.ledger >= joinsAfter,
      () => `(${rest.ledger})`,
    );
    const joiner = await progress.during("a database is made", () => network.add("v04"));
    const { answered, at } = await run.start(network, [joiner]);
    const watch = network.watch(joiner);
    const all = new NetworkView(network);
    const request = (command: string): number | undefined =>
      joiner.core.requests.find(({ target }) => target.includes(command))?.at;
    await progress.until(
      "it is connected to all three",
      60_000,
      () => all.meshed(at).length === 4,
      () => `(${watch.last(at)?.connected.length ?? 0} of 3)`,
    );
    find.within("connected to all three, from its answer", performance.now() - answered, connectedWithin);
    find.record("its ledger then", watch.last(at)?.ledger ?? 0);
    await progress.until(
      "it is asked for a config-reload",
      reloadWithin,
      () => request("config-reload"),
      () =>
        `(ledger ${watch.last(at)?.ledger ?? "?"}, ${watch.last(at)?.state ?? "?"}; the rest: ${rest.ledger})`,
    );
    await progress.pass("it runs on", afterwards);
    const reloads = joiner.core.requests.filter(({ target }) => target.includes("config-reload"));
    const [reload] = reloads;
    if (!reload) throw new Error("the config-reload is gone");
    const left = watch.first(at, ({ ledger }) => ledger > 1);
    const ofRest = network.watch(network.validators[0] ?? joiner).first(reload.at, () => true);
    const dial = request("/connect");
    if (dial !== undefined) find.recordTime("its agent's first dial, from its answer", dial - answered);
    find.record("dials of it by the other agents", rest.dials(at, joiner.core.address));
    find.recordTime("it leaves ledger 1, from its answer", (left?.at ?? NaN) - answered);
    find.recordTime("first config-reload, from its answer", reload.at - answered);
    find.holds(
      "its ledger at that moment",
      left !== undefined && left.at < reload.at && left.ledger < reload.ledger,
      `${reload.ledger}, after ${left?.ledger}`,
      "above 1 and grown",
    );
    find.holds(
      "how far it was behind the rest then",
      Math.abs((ofRest?.ledger ?? NaN) - reload.ledger) <= 1,
      `${(ofRest?.ledger ?? NaN) - reload.ledger} ledgers`,
      "1 at most",
    );
    find.equals("config-reloads in all", reloads.length, 1);
    find.none("of the three, agents that call a Core unhealthy", rest.unhealthy(at));
  },
};

const watchedFor = 60_000;

/** The others remember the last three ledgers: from here on, a newcomer can't get ledger 2 from its peers. */
const remembers = 3;

const joinsLateAfter = 8;

export const stuckJoiner: Scenario = {
  name: "stuck-joiner",
  title:
    "a fourth Core joins three that do not remember the ledgers it lacks, as while it waits for an archive",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 3, acceptsReloads: true, remembers });
    const rest = new NetworkView(network, [...network.validators]);
    const first = await run.start(network);
    await run.healthy(rest, first.at);
    const isLate = (): boolean => rest.ledger >= joinsLateAfter;
    await progress.until(`ledger ${joinsLateAfter} is closed`, 90_000, isLate, () => `(${rest.ledger})`);
    const joiner = await progress.during("a database is made", () => network.add("v04"));
    const { answered, at } = await run.start(network, [joiner]);
    const all = new NetworkView(network);
    const watch = network.watch(joiner);
    await progress.until("it is connected to all three", 60_000, () => all.meshed(at).length === 4);
    find.within("connected to all three, from its answer", performance.now() - answered, connectedWithin);
    await progress.pass("it runs on", watchedFor);
    const seen = watch.observations.filter(({ ledger }) => ledger === 1);
    const tempting = seen.filter(({ connected, state }) => state === "Synced!" && connected.length > 0);
    const [from, to] = [tempting[0]?.at ?? 0, tempting.at(-1)?.at ?? 0];
    find.recordTime("at ledger 1 it says Synced!, with peers, for", to - from);
    find.record("its ledger a minute later", `${watch.last()?.ledger}, ${watch.last()?.state}`);
    find.record(
      "the greatest age that it gives of ledger 1",
      `${Math.max(...seen.map(({ ledgerAgeSeconds }) => ledgerAgeSeconds))} s`,
    );
    find.equals("config-reloads in all", new NetworkView(network, [joiner]).reloads(at), 0);
    find.none("of the three, agents that call a Core unhealthy", rest.unhealthy(at));
  },
};
