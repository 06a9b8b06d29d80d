import assert from "node:assert/strict";
import { it } from "node:test";
import { WriteLimiter } from "../../../../webhook/provision/write/WriteLimiter.ts";
import { VirtualClock } from "../../../../testkit/time/VirtualClock.ts";

it("five hundred writes begin within thirty seconds, five within a quarter of one, and never more than 20 in any second", async () => {
  const clock = new VirtualClock();
  const limiter = new WriteLimiter(clock);
  const { signal } = new AbortController();
  const begun: number[] = [];
  const write = async (count: number): Promise<void> => {
    for (let index = 0; index < count; index += 1) {
      await limiter.wait(10_000, signal);
      begun.push(clock.monotonic());
    }
  };
  const five = write(5);
  await clock.advance(250);
  await five;
  assert.equal(begun.length, 5);
  // Idle time earns no burst credit.
  await clock.advance(10_000);
  const hundreds = Array.from({ length: 8 }, async () => write(63));
  await clock.advance(29_000);
  await Promise.all(hundreds);
  assert.ok(begun.length >= 505, `${begun.length}`);
  for (const start of begun)
    assert.ok(begun.filter((at) => at >= start && at < start + 1000).length <= 20, `from ${start}`);
});

it("a full list is copied twice a second, however many namespaces there are", async () => {
  const clock = new VirtualClock();
  const limiter = new WriteLimiter(clock);
  let begun = 0;
  const copying = Array.from({ length: 20 }, async () => {
    await limiter.wait(2 ** 20, new AbortController().signal);
    begun += 1;
  });
  await clock.advance(5_000);
  assert.equal(begun, 10);
  await clock.advance(10_000);
  await Promise.all(copying);
});

it("ten minutes of changes to a full list fill no more than a third of etcd's 2 GiB", async () => {
  const clock = new VirtualClock();
  const limiter = new WriteLimiter(clock);
  const ending = new AbortController();
  let bytes = 0;
  const copying = (async () => {
    for (;;) {
      await limiter.wait(2 ** 20, ending.signal);
      bytes += 2 ** 20;
    }
  })();
  await clock.advance(600_000);
  assert.ok(bytes > 600e6 && bytes < 2 ** 31 / 3, `${bytes} bytes`);
  ending.abort(new Error("enough"));
  await assert.rejects(copying, /enough/);
});
