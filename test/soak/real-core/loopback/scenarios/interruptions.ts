import { NetworkView } from "../NetworkView.ts";
import type { LoopbackNetwork } from "../LoopbackNetwork.ts";
import type { Scenario, ScenarioRun } from "../ScenarioRun.ts";

/** Milliseconds. */
const healthyWithin = 60_000;

const watchedAfterRestart = 20_000;

/** A pause, so that no earlier event triggers an agent's check. */
const quiet = 5_000;

export const restart: Scenario = {
  name: "restart",
  title: "one of four Cores is restarted, and only that one is asked for a config-reload",
  play: async (run) => {
    const { find, progress } = run;
    const network = await run.open({ count: 4, acceptsReloads: true });
    const view = new NetworkView(network);
    const first = await run.start(network);
    await run.healthy(view, first.at);
    await progress.until("each is asked for its config-reload", 60_000, () => view.reloads(first.at) >= 4);
    const [victim, ...others] = network.validators;
    if (!victim) throw new Error("there is no Core to restart");
    const own = new NetworkView(network, [victim]);
    const rest = new NetworkView(network, others);
    await progress.pass("agents are at rest", quiet);
    const at = performance.now();
    await progress.during("it restarts", async () => {
      await victim.core.stop();
      await victim.core.start();
    });
    const answered = performance.now();
    find.recordTime("away for", answered - at);
    await progress.until("it is asked for a config-reload", 120_000, () => own.reloads(answered) > 0);
    find.within("config-reload, from its answer", performance.now() - answered, healthyWithin);
    await progress.pass("all run on", watchedAfterRestart);
    find.equals("its config-reloads since", own.reloads(at), 1);
    find.equals("those of the others", rest.reloads(at), 0);
    find.equals("times that its agent notices the restart", victim.log.about("core.restarted", at).length, 1);
    find.record("dials by its agent", own.dials(at));
    find.record("dials of it by the others", rest.dials(at, victim.core.address));
    find.none("of the others, agents that call a Core unhealthy", rest.unhealthy(at));
  },
};

/** Milliseconds. */
const bars = { connected: 15_000, healthy: 60_000 };

const patience = 120_000;

const afterwards = 15_000;

/** An agent checks a healthy Core every 30 s. Pause Core just before that, so that the check gets no response. */
const justBeforeCheck = 27_000;

/** Pauses the first Core for `seconds`, and measures the recovery and the agents' reaction. */
async function pauseCore(run: ScenarioRun, network: LoopbackNetwork, seconds: number): Promise<void> {
  const { find, progress } = run;
  const [victim, ...others] = network.validators;
  if (!victim) throw new Error("there is no Core to stop");
  const view = new NetworkView(network);
  const rest = new NetworkView(network, others);
  const label = (text: string): string => `${seconds} s: ${text}`;
  await progress.until(
    "its agent is about to check",
    40_000,
    () => performance.now() - victim.core.askedAt > justBeforeCheck,
  );
  const stopped = performance.now();
  victim.core.pause();
  await progress.pass(`${victim.name} stands still`, seconds * 1_000);
  const woken = performance.now();
  victim.core.resume();
  const meshed = async (): Promise<number> => {
    const count = (): number => view.meshed(woken).length;
    await progress.until("all four are connected", patience, () => count() === 4);
    return performance.now() - woken;
  };
  const healthy = async (): Promise<number> => {
    const { log } = victim;
    const isHealthy = (): boolean => log.about("core.healthy", woken).length > 0;
    await progress.until("its agent calls it healthy", patience, isHealthy);
    return performance.now() - woken;
  };
  const [connectedAfter, healthyAfter] = await Promise.all([meshed(), healthy()]);
  await progress.pass("all run on", afterwards);
  const waited = victim.log.about("core.unhealthy", stopped);
  find.holds(
    label("what its agent says meanwhile"),
    waited.some(({ at, reason }) => reason === "unreachable" && at < woken),
    waited.map(({ reason }) => String(reason)).join(", ") || "nothing",
    "unreachable",
  );
  find.within(label("connected to all again"), connectedAfter, bars.connected);
  find.within(label("healthy again"), healthyAfter, bars.healthy);
  find.record(label("dials by its agent"), new NetworkView(network, [victim]).dials(stopped));
  find.record(label("dials of it by the others"), rest.dials(stopped, victim.core.address));
  find.equals(label("config-reloads, of all four"), view.reloads(stopped), 0);
  find.none(label("of the others, agents that call a Core unhealthy"), rest.unhealthy(stopped));
}

export const standstill: Scenario = {
  name: "standstill",
  title: "one of four Cores stands still (SIGSTOP) for 20 s, and for 70 s",
  play: async (run) => {
    const network = await run.open({ count: 4, acceptsReloads: true });
    const view = new NetworkView(network);
    const { at } = await run.start(network);
    await run.healthy(view, at);
    await run.progress.until("each is asked for its config-reload", 60_000, () => view.reloads(at) >= 4);
    for (const seconds of [20, 70]) await pauseCore(run, network, seconds);
  },
};
