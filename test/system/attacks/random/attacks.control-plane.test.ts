import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { systemClock } from "../../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually } from "../../../../testkit/time/eventually.ts";
import type { Tally } from "./Attacker.ts";
import { AttackedValidators } from "./AttackedValidators.ts";

const seconds = Number(process.env["ATTACK_SECONDS"] ?? 6);
const seed = Number(process.env["ATTACK_SEED"] ?? 1);
const isLong = seconds > 60;
/** Milliseconds to recover after the last request. An attacker's Lease must expire first. */
const patience = 150_000;

// Runs alone, because agents see the validators of all enabled namespaces.
const control = await useControlPlane(import.meta.url, { alone: true });

function sum(tallies: Iterable<Tally>): readonly [accepted: number, refused: number] {
  let [accepted, refused] = [0, 0];
  for (const tally of tallies) {
    accepted += tally.accepted;
    refused += tally.refused;
  }
  return [accepted, refused];
}

describe("a fleet under random attacks", { skip: control.skip }, () => {
  let scene: AttackedValidators;

  async function well(what: string): Promise<void> {
    let losses: readonly string[] = [];
    const check = async (): Promise<boolean> => {
      losses = await scene.losses().catch((error: unknown) => [String(error)]);
      if (losses.length > 0) await systemClock.sleep(200, new AbortController().signal);
      return losses.length === 0;
    };
    await eventually(what, patience, check).catch((error: unknown) => {
      throw new Error(`${what}: ${losses.join("; ")}`, { cause: error });
    });
  }

  before(async () => {
    if (control.skip) return;
    const load = isLong
      ? { pause: [50, 400] as const, longestLease: 60 }
      : { pause: [10, 60] as const, longestLease: 3 };
    scene = await AttackedValidators.open({ control, seed, ...load });
    await well("all is well at first");
  });
  after(async () => {
    if (!control.skip) await scene.close();
  });

  it(`has one leader, the right list and all Cores connected after ${seconds} s of them`, async () => {
    const stop = new AbortController();
    const running = Promise.all(scene.attackers.map((attacker) => attacker.run(stop.signal)));
    await systemClock.sleep(seconds * 1_000, new AbortController().signal);
    stop.abort();
    await running;
    for (const { name, tally } of scene.attackers) {
      const [accepted, refused] = sum(tally.values());
      const leads = tally.get("take the Lease in order");
      const led = leads ? `; took the Lease ${leads.accepted} times` : "";
      console.log(`${name}: ${accepted} accepted, ${refused} refused${led}`);
    }
    // Otherwise agents wait 15 s, as they do after a leader crashes.
    if (!isLong) for (const attacker of scene.attackers) await attacker.retire();
    const began = performance.now();
    await well("all is well again");
    const [accepted, refused] = sum(scene.attackers.flatMap(({ tally }) => [...tally.values()]));
    console.log(
      `${accepted + refused} requests in ${seconds} s, ${refused} refused; well after ${((performance.now() - began) / 1_000).toFixed(1)} s`,
    );
    const taken = scene.attackers.flatMap(({ tally }) => tally.get("take the Lease in order") ?? []);
    assert.ok(sum(taken)[0] > 0, "a taken-over pod led now and then");
    assert.ok(accepted > 0 && refused > 0);
    assert.deepEqual(scene.wrongDials(), []);
    assert.deepEqual(
      scene.attackers.flatMap(({ unreadable }) => unreadable),
      [],
    );
  });
});
