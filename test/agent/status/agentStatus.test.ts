import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { it } from "node:test";
import validateStatus from "../../../lib/contract/status/agentStatus.schema.generated.js";
import { Simulation } from "../../soak/simulation/Simulation.ts";

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

/** The response fields that the schema does not define. A map without `properties` allows any field. */
function findUnknown(value: unknown, { items, properties }: Schema, path = ""): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => findUnknown(item, items ?? {}, `${path}[]`));
  if (typeof value !== "object" || value === null || !properties) return [];
  return Object.entries(value).flatMap(([field, inner]) => {
    const known = properties[field];
    return known ? findUnknown(inner, known, `${path}.${field}`) : [`${path}.${field}`];
  });
}

it("an agent's answer to /status fits its schema, from the start until all validators are connected", async () => {
  const schema = JSON.parse(await readFile("lib/contract/status/agentStatus.schema.json", "utf8")) as Schema;
  const world = new Simulation(1);
  await world.open();
  const seen = new Set<string>();
  for (const moment of [0, 1_000, 5_000, 60_000]) {
    await world.time.runUntil(moment);
    for (const agent of world.agents()) {
      const answer = JSON.parse(JSON.stringify(agent.status())) as unknown;
      assert.ok(validateStatus(answer), JSON.stringify(validateStatus.errors));
      assert.deepEqual(findUnknown(answer, schema), []);
      seen.add(answer.apply.core.verdict);
    }
  }
  for (const process of world.processes()) process.kill();
  assert.ok(seen.has("able") && seen.has("healthy"), [...seen].join());
});
