import assert from "node:assert/strict";
import { availableParallelism } from "node:os";
import { it } from "node:test";
import { type Progress, runWorkers } from "./runWorkers.ts";
import { simulate } from "./simulate.ts";

/** As many worlds as run in a minute or two. `npm run simulate` runs more. */
const seeds = 250;

it("the same seed gives the same trace, byte for byte", async () => {
  const [first, second] = [await simulate(7), await simulate(7)];
  assert.equal(first.trace.length > 100, true);
  assert.equal(first.trace.join("\n"), second.trace.join("\n"));
  assert.notEqual(first.digest, (await simulate(8)).digest);
});

it(`all that must hold does, in ${seeds} worlds`, async (context) => {
  const reported: Progress[] = [];
  await runWorkers({ first: 1, seeds, workers: availableParallelism() }, (progress) => {
    reported.push(progress);
    return progress.failures.length === 0;
  });
  for (const { seed, shortened, violations } of reported.flatMap(({ failures }) => failures))
    assert.fail(
      `seed ${seed}: ${violations.join("; ")}\nrepeat it with: npm run simulate -- --first ${seed} --seeds 1 --trace\n` +
        shortened.join("\n"),
    );
  const faults = reported.reduce((sum, progress) => sum + progress.faults, 0);
  const simulated = reported.reduce((sum, progress) => sum + progress.simulated, 0);
  const hours = (simulated / 3_600_000).toFixed(1);
  assert.equal(reported.length, seeds);
  context.diagnostic(`${faults} faults in ${hours} simulated hours`);
});
