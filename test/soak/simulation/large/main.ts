import { parseArgs } from "node:util";
import { peersObjects } from "../../../../testkit/api/peersObjects.ts";
import type { StoredList } from "../Rules.ts";
import { LargeSimulation } from "./LargeSimulation.ts";

const help = `npm run test:long -- large-fleet [OPTIONS]

Lives on one network of many validators in virtual time, in which all pods restart in steps.

  --validators N  how many (2000)
  --minutes N     how long (60)
  --steps N       how many restarts, each of as many pods at once (10)
  --help          print this
`;

function say(line: string): void {
  console.log(`${(process.uptime() / 60).toFixed(1).padStart(6)} min: ${line}`);
}

/** Reports the virtual time (seconds) and the CPU time per agent (milliseconds) that the world takes to settle. */
async function settle(world: LargeSimulation): Promise<string> {
  const [from, { user }] = [world.time.monotonic(), process.cpuUsage()];
  await world.settle();
  const spent = (process.cpuUsage().user - user) / 1_000 / world.cluster.validators.length;
  return `connected after ${(world.time.monotonic() - from) / 1_000} s, ${spent.toFixed(1)} ms of processor for each agent`;
}

async function describe(world: LargeSimulation): Promise<string> {
  const graph = world.connections();
  const dialed = graph.dials.map((each) => each.length);
  const list = await world.cluster.api.get<StoredList>(peersObjects.configMap, {
    signal: AbortSignal.timeout(10_000),
  });
  const [kilobytes, megabytes] = [
    JSON.stringify(list.data).length / 1e3,
    process.memoryUsage().heapUsed / 1e6,
  ];
  return (
    `each dialed ${Math.min(...dialed)} to ${Math.max(...dialed)}, at most ${graph.mostDialed()} dialed the same one, ` +
    `${graph.diameter()} steps lie between the farthest; list ${kilobytes.toFixed()} KB, heap ${megabytes.toFixed()} MB`
  );
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      validators: { type: "string", default: "2000" },
      minutes: { type: "string", default: "60" },
      steps: { type: "string", default: "10" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    console.log(help);
    return;
  }
  const [count, steps] = [Number(values.validators), Number(values.steps)];
  const period = (Number(values.minutes) * 60_000) / steps;
  const world = new LargeSimulation(1);
  await world.open(count);
  say(`${count} validators start: ${await settle(world)}`);
  const pods = [...world.cluster.validators];
  for (let step = 1; step <= steps; step += 1) {
    await world.live((step - 0.5) * period - world.time.monotonic());
    const replaced = pods.splice(0, Math.ceil(count / steps));
    await world.restart(replaced);
    say(`${replaced.length} restart, ${step} of ${steps}: ${await settle(world)}`);
    await world.live(step * period - world.time.monotonic());
    say(await describe(world));
  }
}

await main();
// Agents are still sleeping, but virtual time has stopped.
process.exit();
