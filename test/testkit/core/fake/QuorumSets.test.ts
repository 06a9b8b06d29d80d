import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { CoreModel } from "../../../../testkit/core/fake/CoreModel.ts";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { answerRequest } from "../../../../testkit/core/fake/answerRequest.ts";

const only = (...members: string[]) => ({ quorumSet: { threshold: members.length, members } });

function ask(core: CoreModel, target: string) {
  const answer = answerRequest(core, "GET", target);
  assert.ok(answer.kind === "answer");
  return JSON.parse(answer.body);
}

/** Unique and duplicate messages by outbound peer. */
function brought(core: CoreModel) {
  const { outbound } = ask(core, "/peers?compact=false&fullkeys=true").authenticated_peers;
  return Object.fromEntries(
    outbound.map((peer: Record<string, unknown>) => [
      peer.id,
      [peer.unique_flood_message_recv, peer.duplicate_flood_message_recv],
    ]),
  );
}

/** A validator that needs `outside`, and Cores that are connected to `outside`. */
async function startOutside() {
  const scene = new ModelCores();
  const outside = scene.start({ name: "outside", ...only("outside") });
  const relay = scene.start({ name: "relay", passive: true, ...only("outside") });
  const idle = scene.start({ name: "idle", passive: true, ...only("nobody") });
  const stranger = scene.start({ name: "stranger", passive: true, ...only("stranger") });
  for (const core of [relay, idle, stranger]) scene.network.connect(core, outside.address);
  const own = scene.start({ name: "own", passive: true, ...only("own", "outside") });
  await scene.clock.advance(10_000);
  return { scene, outside, relay, idle, stranger, own };
}

describe("a fake Core with a quorum set of its own", () => {
  it("hears its quorum through a relay, and not through Cores of another quorum", async () => {
    const { scene, outside, relay, idle, stranger, own } = await startOutside();
    for (const core of [idle, stranger]) scene.network.connect(own, core.address);
    await scene.clock.advance(20_000);
    assert.deepEqual([own.ledger, idle.ledger, stranger.ledger > 1], [1, 1, true]);
    scene.network.connect(own, relay.address);
    await scene.clock.advance(20_000);
    assert.equal(own.ledger, outside.ledger);
    scene.network.disconnect(own, relay);
    await scene.clock.advance(20_000);
    assert.equal(own.ledger, outside.ledger - 4);
  });

  it("stops when a member lacks a quorum of its own", async () => {
    const scene = new ModelCores();
    const own = scene.start(only("c1", "c2"));
    scene.chain([own, scene.start(only("c2", "c3"))]);
    await scene.clock.advance(20_000);
    assert.equal(own.ledger, 1);
    scene.network.connect(scene.start(only("c3")), own.address);
    await scene.clock.advance(20_000);
    assert.ok(own.ledger > 1, "it passes on the votes of its member's member");
  });

  it("counts what each peer brought first, also votes that it discards", async () => {
    const { scene, outside, relay, idle, stranger, own } = await startOutside();
    for (const core of [relay, idle, stranger]) scene.network.connect(own, core.address);
    await scene.clock.advance(100);
    assert.deepEqual(brought(own), { relay: [4, 0], idle: [0, 0], stranger: [4, 0] });
    await scene.clock.advance(20_000);
    assert.deepEqual(brought(own), { relay: [12, 0], idle: [0, 0], stranger: [12, 0] });
    scene.network.connect(own, outside.address);
    await scene.clock.advance(10_000);
    assert.deepEqual(brought(own), { relay: [12, 4], idle: [0, 0], stranger: [16, 0], outside: [4, 6] });
  });

  it("shows its set from its start, unless it waits for consensus at genesis", async () => {
    const { scene, outside, own } = await startOutside();
    const { phase, value } = ask(own, "/quorum?fullkeys=true").qset;
    assert.deepEqual([phase, value], ["unknown", { t: 2, v: ["own", "outside"] }]);
    assert.deepEqual(ask(own, "/quorum?transitive=true").nodes, [
      { distance: 0, node: "own", status: "unknown" },
    ]);
    const waiting = scene.start({ waitsForConsensus: true, ...only("outside") });
    assert.equal(ask(waiting, "/quorum?fullkeys=true").qset.value, undefined);
    scene.network.connect(waiting, outside.address);
    await scene.clock.advance(100);
    assert.deepEqual(ask(waiting, "/quorum?fullkeys=true").qset.value, { t: 1, v: ["outside"] });
  });
});
