import assert from "node:assert/strict";
import { test } from "node:test";
import { FleetWatch } from "../../../cli/dashboard/FleetWatch.ts";
import { ApiError } from "../../../lib/kube/ApiError.ts";
import { VirtualClock } from "../../lab/VirtualClock.ts";
import { statusObservation } from "../status/statusObservation.ts";
import { fleetOf } from "../report/fleetOf.ts";

test("a fleet is looked at every 5 s while a browser is connected, through an outage", async () => {
  const clock = new VirtualClock();
  const ending = new AbortController();
  const fleet = fleetOf(statusObservation());
  let isAway = false;
  let looks = 0;
  const look = async () => {
    looks += 1;
    if (isAway) throw new ApiError({ status: 0, reason: "ConnectionFailed", message: "refused" });
    return { ...fleet, headline: `look ${looks}` };
  };
  const watch = new FleetWatch({ clock, look, first: fleet });
  const running = watch.run(ending.signal);
  await clock.advance(60_000);
  assert.equal(looks, 0, "nobody watches");

  const told: string[] = [];
  const watcher = {
    fleet: ({ headline }: { headline: string }) => void told.push(headline),
    outage: ({ detail, seconds }: { detail: string; seconds: number }) =>
      void told.push(`${detail} ${seconds}`),
  };
  const stop = watch.watch(watcher);
  await clock.advance(5_000);
  isAway = true;
  await clock.advance(10_000);
  const late: string[] = [];
  watch.watch({ ...watcher, outage: ({ detail }) => void late.push(detail) })();
  isAway = false;
  await clock.advance(1_000);
  const away = "The cluster can't be read: refused";
  assert.deepEqual(told, ["All is well", "look 1", "look 2", `${away} 5`, `${away} 10`, "look 2", "look 5"]);
  assert.deepEqual(late, [away], "who comes later is told at once");

  stop();
  await clock.advance(60_000);
  assert.equal(looks, 5, "nobody watches any more");
  ending.abort();
  await assert.rejects(running, { name: "AbortError" });
});
