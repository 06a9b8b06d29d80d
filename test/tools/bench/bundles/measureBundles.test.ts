import assert from "node:assert/strict";
import { it } from "node:test";
import { weighBundle } from "../../../../tools/bench/bundles/measureBundles.ts";
import { programs } from "../../../../tools/scripts/build/programs.ts";

/**
 * Each bundle's size at the last review, plus 5%. If a bundle outgrows it, review the new dependency: size affects
 * every agent's memory and startup time.
 */
const most: Readonly<Record<string, { readonly bytes: number; readonly modules: number }>> = {
  agent: { bytes: 991_000, modules: 356 },
  webhook: { bytes: 1_514_000, modules: 577 },
  cli: { bytes: 743_000, modules: 292 },
};

for (const program of programs)
  it(`${program.name}.js has not grown`, async (t) => {
    const { bytes, modules } = await weighBundle(program);
    t.diagnostic(`${bytes} bytes of ${modules} modules`);
    const limit = most[program.name];
    assert.ok(limit, `${program.name} has no limit`);
    assert.ok(bytes <= limit.bytes, `${bytes} bytes, at most ${limit.bytes}`);
    assert.ok(modules <= limit.modules, `${modules} modules, at most ${limit.modules}`);
  });
