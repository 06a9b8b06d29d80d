import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { planDialing } from "../../../../agent/apply/choose/planDialing.ts";
import type { AnyPeer, Peer } from "../../../../lib/contract/Peer.ts";
import { SeededRandom } from "../../../../testkit/time/SeededRandom.ts";
import { planGraph } from "../DialGraph.ts";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

/** The agent's default. */
const maxDialed = 8;
/** The most validators that may dial one peer, and so the most that adding or removing a peer affects. */
const mostDialed = 40;

/** The most hops allowed between two validators: each hop reaches 8 times as many, plus two hops of slack. */
function maxDiameter(count: number): number {
  return 2 + Math.log(count) / Math.log(8);
}

/** Realistic fleets: mostly small, with typical names, in one or more namespaces. */
function validators(maxLength: number): fc.Arbitrary<readonly Peer[]> {
  const shape = fc.record({
    size: fc.integer({ min: 0, max: 1_000 }),
    prefix: fc.constantFrom("v", "validator-", "core-live-0", ""),
    stride: fc.integer({ min: 1, max: 1_000 }),
    namespaces: fc.integer({ min: 1, max: 5 }),
  });
  return shape.map(({ size, prefix, stride, namespaces }) =>
    Array.from({ length: Math.round(maxLength ** (size / 1_000)) }, (_, index) =>
      makeValidator(index, { name: `${prefix}${index * stride}`, namespace: `org-${index % namespaces}` }),
    ),
  );
}

function planOf(peers: readonly Peer[], index: number, most = maxDialed): readonly AnyPeer[] {
  const self = peers[index] ?? makeValidator(0);
  return planDialing({ self, others: peers.toSpliced(index, 1), maxDialed: most });
}

function addresses(peers: readonly AnyPeer[]): readonly string[] {
  return peers.map(({ peerString }) => peerString).sort();
}

/** Picks each index with a probability of one in ten. */
function drawTenth(count: number, random: SeededRandom): ReadonlySet<number> {
  return new Set(Array.from({ length: count }, (_, index) => index).filter(() => random.chance(0.1)));
}

const someRuns = { numRuns: 25 };
/** `npm run test:long -- dialing` uses 10,000. */
const many = Number(process.env["VALIDATORS"] ?? 2_000);

describe("the planned peers of each validator", () => {
  it("are all others, up to 8", () => {
    fc.assert(
      fc.property(validators(9), (peers) => {
        for (const index of peers.keys()) assert.deepEqual(planOf(peers, index), peers.toSpliced(index, 1));
      }),
    );
  });

  it("are 8 of more others, each once and never itself", () => {
    fc.assert(
      fc.property(validators(200), (peers) => {
        for (const [index, self] of peers.entries()) {
          const plan = planOf(peers, index);
          assert.equal(plan.length, Math.min(maxDialed, peers.length - 1));
          assert.equal(new Set(plan).size, plan.length);
          assert.ok(plan.every((peer) => peer !== self && peers.some((each) => each === peer)));
        }
      }),
      someRuns,
    );
  });

  it("depend only on the list, in any order", () => {
    fc.assert(
      fc.property(validators(200), fc.nat(), (peers, seed) => {
        const random = new SeededRandom(seed);
        const shuffled = [...peers].sort(() => random.next() - 0.5);
        for (const [index, self] of peers.entries()) {
          const plan = planOf(peers, index);
          assert.deepEqual(planOf(peers, index), plan);
          assert.deepEqual(addresses(planOf(shuffled, shuffled.indexOf(self))), addresses(plan));
        }
      }),
      someRuns,
    );
  });

  it("connect the whole network in few steps, and at most 40 dial the same one", () => {
    fc.assert(
      fc.property(validators(500), (peers) => {
        const graph = planGraph(peers, maxDialed);
        assert.ok(graph.isConnected());
        assert.ok(graph.mostDialed() <= mostDialed);
        assert.ok(graph.diameter() <= maxDiameter(peers.length));
      }),
      { numRuns: 20 },
    );
  });

  it("connect the whole network, and at most 40 dial the same one, whatever the maximum per validator", () => {
    fc.assert(
      fc.property(validators(300), fc.integer({ min: 1, max: 1_000 }), (peers, most) => {
        const graph = planGraph(peers, most);
        assert.ok(graph.isConnected());
        assert.ok(graph.mostDialed() <= mostDialed);
      }),
      { numRuns: 100, examples: [[Array.from({ length: 60 }, (_, index) => makeValidator(index)), 59]] },
    );
  });

  it("include each static peer at one validator at least", () => {
    const peers = Array.from({ length: 30 }, (_, index) => makeValidator(index + 1));
    for (let index = 1; index <= 200; index += 1) {
      const external = makeExternal(index);
      const dialing = peers.filter((self) =>
        planDialing({
          self,
          others: [...peers.filter((each) => each !== self), external],
          maxDialed,
        }).includes(external),
      );
      assert.ok(dialing.length > 0, external.peerString);
    }
  });

  it("connect all validators, despite static peers that dial nobody", () => {
    fc.assert(
      fc.property(validators(100), fc.integer({ min: 1, max: 100 }), (peers, externals) => {
        const all = [...peers, ...Array.from({ length: externals }, (_, index) => makeExternal(index))];
        const graph = planGraph(all, maxDialed);
        assert.ok(graph.isConnected(new Set([...all.keys()].slice(peers.length))));
        assert.ok(graph.mostDialed() <= mostDialed);
      }),
    );
  });

  it("keep the rest connected after a random tenth fails, in at least 999 of 1,000 cases", () => {
    const cases = { drawn: 0, apart: 0 };
    fc.assert(
      fc.property(validators(500), fc.nat(), (peers, seed) => {
        const random = new SeededRandom(seed);
        const graph = planGraph(peers, maxDialed);
        for (let round = 0; round < 70; round += 1) {
          cases.drawn += 1;
          if (!graph.isConnected(drawTenth(peers.length, random))) cases.apart += 1;
        }
      }),
      { numRuns: 60 },
    );
    assert.ok(cases.drawn >= 4_000 && cases.apart <= cases.drawn / 1_000, `${cases.apart} of ${cases.drawn}`);
  });

  it("have at most half from a namespace whose names were chosen to outrank all others", () => {
    const honest = Array.from({ length: 20 }, (_, index) => makeValidator(index, { namespace: "honest" }));
    const tried = Array.from({ length: 1_671 }, (_, index) =>
      makeValidator(1_000 + index, { name: `m${index}`, namespace: "mallory" }),
    );
    // Pick the 40 strangers that the most of the 20 honest validators would dial, trying one stranger at a time.
    const outranks = (stranger: Peer): number =>
      honest.filter((_, index) => planOf([...honest, stranger], index).includes(stranger)).length;
    const chosen = tried
      .map((stranger) => ({ stranger, count: outranks(stranger) }))
      .toSorted((a, b) => b.count - a.count)
      .slice(0, 40)
      .map(({ stranger }) => stranger);
    const all = [...honest, ...chosen];
    for (const index of honest.keys()) {
      const plan = planOf(all, index);
      assert.ok(plan.filter(({ namespace }) => namespace === "honest").length >= maxDialed / 2);
    }
    const strangers = new Set(chosen.map((_, index) => honest.length + index));
    assert.ok(planGraph(all, maxDialed).isConnected(strangers), "connected without them");
  });

  it("change by one peer, and only for those who dialed a validator that left or returned", () => {
    fc.assert(
      fc.property(validators(300), fc.nat(), (peers, draw) => {
        const gone = draw % peers.length;
        const left = peers.toSpliced(gone, 1);
        let changed = 0;
        for (const [index, self] of left.entries()) {
          const before = planOf(peers, peers.indexOf(self));
          const after = planOf(left, index);
          const stays = before.filter((peer) => peer !== peers[gone]);
          assert.deepEqual(addresses(after.filter((peer) => before.includes(peer))), addresses(stays));
          if (stays.length < before.length) changed += 1;
          else assert.deepEqual(addresses(after), addresses(before));
        }
        assert.ok(changed <= mostDialed);
      }),
      { numRuns: 60 },
    );
  });

  it("do not change if a validator gets a new address", () => {
    fc.assert(
      fc.property(validators(100), fc.nat(), (peers, draw) => {
        const moved = draw % peers.length;
        const later = peers.map((peer, index) =>
          index === moved ? makeValidator(99_999, { name: peer.name, namespace: peer.namespace }) : peer,
        );
        const names = (plan: readonly AnyPeer[]): readonly string[] =>
          plan.map(({ namespace, name }) => `${namespace}/${name}`);
        for (const index of peers.keys())
          assert.deepEqual(names(planOf(later, index)), names(planOf(peers, index)));
      }),
      someRuns,
    );
  });

  it(`keep these rules with ${many} validators`, () => {
    const random = new SeededRandom(1);
    const graph = planGraph(
      Array.from({ length: many }, (_, index) => makeValidator(index)),
      maxDialed,
    );
    assert.ok(graph.isConnected());
    assert.ok(graph.mostDialed() <= mostDialed);
    for (let round = 0; round < 100; round += 1) assert.ok(graph.isConnected(drawTenth(many, random)));
    // Check the paths from every twentieth validator to all others.
    for (let from = 0; from < many; from += 20) assert.ok(graph.eccentricity(from) <= maxDiameter(many));
  });
});
