import assert from "node:assert/strict";
import { it } from "node:test";
import { Lookups } from "../../../../agent/apply/identify/Lookups.ts";
import { VirtualClock } from "../../../lab/VirtualClock.ts";

it("a key that gets no answer delays no other, and is not asked twice at a time", async () => {
  const clock = new VirtualClock();
  const asked: string[] = [];
  const lookups = new Lookups({
    clock,
    random: { next: () => 0.5 },
    refresh: 60_000,
    retry: { initial: 1_000, maximum: 60_000 },
    onChange: () => undefined,
    lookUp: (key) => {
      asked.push(key);
      return key === "dead" ? new Promise<string>(() => undefined) : Promise.resolve("found");
    },
  });
  const ending = new AbortController();
  lookups.want(["dead"]);
  const running = lookups.run(ending.signal);
  await clock.advance(100);
  lookups.want(["dead", "good"]);
  await clock.advance(100);
  assert.deepEqual([lookups.get("good"), asked], [{ value: "found" }, ["dead", "good"]]);
  await clock.advance(5_000);
  assert.deepEqual(lookups.get("dead"), { failure: "no answer within 5000 ms" });
  ending.abort(new Error("ended"));
  await assert.rejects(running, /ended/);
});
