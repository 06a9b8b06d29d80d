import { MachineLoad } from "../MachineLoad.ts";
import { Progress } from "../Progress.ts";
import { type Outcome, renderOutcomes } from "../Row.ts";
import { ComparisonScheduler } from "./ComparisonScheduler.ts";
import { comparisons } from "./comparisons.ts";
import { Router } from "./Router.ts";
import type { Order } from "./runIsolated.ts";

/** The first process of the namespaces that `runIsolated` makes. When it ends, the kernel ends all the others. */

const { names, ...order } = JSON.parse(process.argv[2] ?? "{}") as Order;

process.on("disconnect", () => process.exit(130));

const { signal } = new AbortController();

const { say } = new Progress((line) => void process.stdout.write(`${line}\n`), signal);

const load = await MachineLoad.measure();

const scheduler = new ComparisonScheduler({
  ...order,
  router: await Router.open(order.directory),
  say,
  signal,
});

/** Prints it at once, so that a run that is cut off loses no verdict. */
async function report(outcome: Outcome): Promise<void> {
  say(`${outcome.scenario} has ended:\n\n${renderOutcomes([outcome])}\n`);
  await new Promise((resolve) => process.send?.(outcome, resolve));
}

await scheduler.play(
  comparisons.filter(({ name }) => names.includes(name)),
  report,
);

say(await load.describeWaiting());

process.exit(0);
