import assert from "node:assert/strict";
import { it } from "node:test";
import type { CoreModel } from "../../../../testkit/core/fake/CoreModel.ts";
import { ModelCores } from "../../../../testkit/core/fake/ModelCores.ts";
import { PublicPeers } from "../../../../testkit/core/fake/PublicPeers.ts";
import { answerRequest } from "../../../../testkit/core/fake/answerRequest.ts";
import recording from "../../../../testkit/core/fake/recordings/stellar-core-27.1.0-slots.json" with { type: "json" };

type Keys = typeof recording.observed;

interface Answer {
  readonly metrics?: Record<string, { readonly count: number }>;
  readonly qset?: { readonly value: { readonly v: readonly string[] } };
  readonly authenticated_peers?: Record<string, readonly { id: string; address: string }[] | null>;
}

/** What an agent reads in an answer, with roles in place of keys and of the other validator's addresses. */
function gist(body: string, keys: Keys, addresses: Readonly<Record<string, string>>): unknown {
  const role = (key: string): string =>
    Object.entries(keys).find(([, each]) => each === key)?.[0] ?? "a peer";
  if (!body.startsWith("{")) return body.replace(keys.other, "OTHER").replace(keys.victim, "VICTIM");
  const { authenticated_peers: peers = {}, metrics, qset } = JSON.parse(body) as Answer;
  if (metrics) return metrics["overlay.outbound.cancel"]?.count;
  if (qset) return qset.value.v.map(role).sort();
  return Object.entries(peers).map(([direction, list]) => [
    direction,
    list?.map(({ address, id }) => `${role(id)}${addresses[address] ?? ""}`).sort(),
  ]);
}

it("the fake Core answers as a real one did with full slots, after a drop, and beside a dead socket", async () => {
  const scene = new ModelCores({ quorum: 2 });
  const { clock, network } = scene;
  const crowd = new PublicPeers({ clock, network, passphrase: "p" });
  const settings = { knownPeers: crowd.start(3), outboundSlots: 3 };
  const [own, other, third] = [scene.start(settings), scene.start(settings), scene.start(settings)];
  crowd.startCaller([own.address, other.address, third.address]);
  await clock.advance(20_000);
  const victim =
    network.connectionsOf(own).find(({ direction }) => direction === "outbound")?.other.key ?? "";
  const keys = { own: own.key, other: other.key, victim };
  const moved = "10.0.9.9:11625";
  const fakeAddresses = { [other.address]: " at its first address", [moved]: " at its second" };
  const realAddresses = { "10.244.1.5:11625": " at its first address", "10.244.1.8:11625": " at its second" };
  const left = new Map(recording.exchanges.map((exchange) => [exchange.id, exchange]));
  const replay = (core: CoreModel, ...ids: readonly string[]): void => {
    for (const id of ids) {
      const { body, request } = left.get(id) ?? assert.fail(`the recording has no ${id}`);
      left.delete(id);
      const { observed } = recording;
      const target = request
        .slice("GET ".length)
        .replace(observed.other, other.key)
        .replace(observed.victim, victim);
      const answer = answerRequest(core, "GET", target);
      const fake = "body" in answer ? answer.body : answer.kind;
      assert.deepEqual(gist(fake, keys, fakeAddresses), gist(body, observed, realAddresses), id);
    }
  };
  const dial = async (from: CoreModel, to: CoreModel): Promise<void> => {
    network.connect(from, to.address);
    await clock.advance(200);
  };

  replay(own, "full/peers", "full/metrics", "full/quorum");
  await dial(own, other);
  replay(own, "refused/peers", "refused/metrics", "drop/not-connected", "drop/no-key", "drop/no-node");
  replay(own, "drop/outbound", "drop/peers-at-once", "drop/again");
  await dial(own, other);
  replay(own, "room/peers", "room/metrics");
  replay(other, "room/peers-of-other");
  network.vanish(other);
  network.move(other, moved);
  other.start();
  await clock.advance(100);
  await dial(other, own);
  replay(other, "dead/peers-of-returned", "dead/metrics-of-returned");
  replay(own, "dead/peers", "dead/drop", "dead/peers-at-once");
  await dial(own, other);
  replay(own, "dead/peers-after");
  assert.deepEqual([...left.keys()], []);
});
