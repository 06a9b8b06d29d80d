import assert from "node:assert/strict";
import { it } from "node:test";
import { chooseMirrored } from "../../../../webhook/provision/links/chooseMirrored.ts";
import { makePeer } from "../../../../testkit/fixtures/makePeer.ts";

it("takes at most 500 validators of one cluster, and an address once", () => {
  const peers = Array.from({ length: 700 }, (_, index) => makePeer(index));
  assert.equal(chooseMirrored(peers, true).mirrored.length, 500);
  assert.equal(chooseMirrored([makePeer(1), makePeer(1)], true).mirrored.length, 1);
  assert.equal(chooseMirrored(peers, false).mirrored.length, 0);
});

const many = (from: number, count: number, differing: object) =>
  Array.from({ length: count }, (_, index) => ({ ...makePeer(from + index), ...differing }));

it("cuts the largest namespaces first, and within one the largest network", () => {
  const peers = [
    ...many(0, 600, { namespace: "a", network: "futurenet" }),
    ...many(600, 10, { namespace: "a", network: "mainnet" }),
    ...many(700, 300, { namespace: "b", network: "mainnet" }),
    ...many(1_000, 100, { namespace: "c", network: "mainnet" }),
  ];
  const { mirrored, omitted } = chooseMirrored(peers, true);
  const groups = Map.groupBy(mirrored, ({ namespace, network }) => `${namespace} ${network}`);
  assert.deepEqual(Object.fromEntries([...groups].map(([key, { length }]) => [key, length])), {
    "a futurenet": 190,
    "a mainnet": 10,
    "b mainnet": 200,
    "c mainnet": 100,
  });
  assert.equal(omitted.length, 510);
  assert.deepEqual(chooseMirrored(peers.toReversed(), true).mirrored, mirrored);
});

it("keeps an address that a crowded namespace repeats", () => {
  const real = makePeer(900);
  for (const namespace of ["a", "z"]) {
    const peers = [real, ...many(0, 600, { namespace }), { ...real, namespace }];
    assert.ok(chooseMirrored(peers, true).mirrored.includes(real));
  }
});
