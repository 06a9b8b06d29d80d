import { NetworkView } from "../NetworkView.ts";
import type { Scenario } from "../ScenarioRun.ts";

/** Milliseconds. */
const meshedWithin = 5_000;

const watchedFor = 60_000;

/** These names sort before the validators in the list, so they are dialed first. */
const silent = ["quiet-1", "quiet-2", "quiet-3", "quiet-4", "quiet-5"];

export const silentPeers: Scenario = {
  name: "silent-peers",
  title: "three Cores, and five listed peers that accept connections and say nothing",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 3, acceptsReloads: false });
    for (const name of silent) await network.addSilent(name);
    const view = new NetworkView(network);
    const { answered, at } = await run.start(network);
    await progress.until(
      "all three are connected",
      60_000,
      () => view.meshed(at).length === 3,
      () => `(${view.connections()} of 3 connections)`,
    );
    find.within(
      "each is connected to both others, from the last answer",
      performance.now() - answered,
      meshedWithin,
    );
    await run.healthy(view, at);
    find.recordTime("every agent calls its Core healthy, from the last answer", performance.now() - answered);
    const healthy = performance.now();
    await progress.pass("they run on", watchedFor);
    find.none("agents that call a Core unhealthy", view.unhealthy(at));
    const calls = network.validators.reduce((sum, { log }) => sum + log.about("core.healthy", at).length, 0);
    find.equals("times that an agent calls its Core healthy", calls, 3);
    find.equals("connected to both others a minute later", view.meshed(healthy).length, 3);
    const dials = network.silent.reduce((sum, { port }) => sum + view.dials(healthy, `127.0.0.1:${port}`), 0);
    find.record("dials of the silent five in that minute, by all three agents", dials);
    const accepted = network.silent.reduce((sum, peer) => sum + peer.accepted, 0);
    find.record("connections that they accepted, in all", accepted);
  },
};

/** The age in seconds at which a ledger is too old for a healthy Core. */
const tooOld = 15;

export const wrongPassphrase: Scenario = {
  name: "wrong-passphrase",
  title: "a fifth Core is listed with four of a network, and is on another",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 4, acceptsReloads: true });
    const rest = new NetworkView(network, [...network.validators]);
    const first = await run.start(network);
    await run.healthy(rest, first.at);
    const stranger = await progress.during("a database is made", () =>
      network.add("v05", "another network ; 2026"),
    );
    const { at } = await run.start(network, [stranger]);
    await progress.pass(`all five run, ledger ${rest.ledger}`, watchedFor);
    const said = stranger.log
      .about("network.mismatch", at)
      .filter(({ reason }) => reason === "network-mismatch");
    find.equals("times that its agent says network-mismatch", said.length, 1);
    find.equals("dials and config-reloads that its agent asks for", stranger.core.requests.length, 0);
    const connected = network
      .watch(stranger)
      .observations.some((observation) => observation.connected.length > 0);
    find.holds("anybody is ever connected to it", !connected, connected ? "yes" : "no", "no");
    find.record("dials of it by the four agents in a minute", rest.dials(at, stranger.core.address));
    find.none("of the four, agents that call a Core unhealthy", rest.unhealthy(at));
    const oldest = rest.oldest(at);
    find.holds("oldest last ledger of the four", oldest < tooOld, `${oldest} s`, `under ${tooOld} s`);
    find.equals("of the four, connected to all others", rest.meshed(at).length, 4);
  },
};
