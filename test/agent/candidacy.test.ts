import * as fc from "fast-check";
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { describe, it } from "node:test";
import { isPreferredCandidate } from "../../agent/candidacy.ts";
import type { Peer } from "../../lib/contract/Peer.ts";
import { makePeer } from "../../testkit/fixtures/makePeer.ts";

const namespace = "validators";

/** The validators with these numbers, each with a pod. */
function fleet(numbers: readonly number[]): readonly Peer[] {
  return numbers.map((number) => ({ ...makePeer(number), pod: podOf(number) }));
}

function podOf(number: number): string {
  return `v${number}-0`;
}

function upTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, number) => number);
}

/** The listed pods that are candidates. */
function chosen(peers: readonly Peer[]): readonly string[] {
  const pods = new Set(peers.map(({ pod }) => pod ?? ""));
  return [...pods].filter((pod) => isPreferredCandidate({ namespace, pod }, peers)).sort();
}

describe("isPreferredCandidate", () => {
  it("excludes agents without a view", () => {
    assert.equal(isPreferredCandidate({ namespace, pod: podOf(0) }, undefined), false);
  });

  it("includes everyone in a fleet of seven, listed or not", () => {
    assert.equal(chosen(fleet(upTo(7))).length, 7);
    assert.equal(isPreferredCandidate({ namespace, pod: "elsewhere" }, fleet(upTo(7))), true);
    assert.equal(isPreferredCandidate({ namespace, pod: "elsewhere" }, []), true);
  });

  it("includes seven of eight and of a hundred, but no unlisted pod", () => {
    for (const size of [8, 100]) {
      const peers = fleet(upTo(size));
      assert.equal(chosen(peers).length, 7);
      assert.equal(isPreferredCandidate({ namespace, pod: "elsewhere" }, peers), false);
      assert.equal(
        isPreferredCandidate({ namespace: "elsewhere", pod: chosen(peers)[0] ?? "" }, peers),
        false,
      );
    }
  });

  it("counts a pod with several entries once, and ignores entries without a pod", () => {
    const seven = fleet(upTo(7));
    const again = seven.map((peer) => ({ ...peer, name: `${peer.name}-again` }));
    const without = upTo(5).map((number) => makePeer(100 + number));
    assert.equal(chosen([...seven, ...again, ...without]).filter((pod) => pod !== "").length, 7);
  });

  it("separates pods with the same name in several namespaces", () => {
    const pod = podOf(0);
    const peers = upTo(8).map((number) => ({ ...makePeer(number), namespace: `n${number}`, pod }));
    const standing = peers.filter((peer) => isPreferredCandidate({ namespace: peer.namespace, pod }, peers));
    assert.equal(standing.length, 7);
  });

  it("chooses the lowest hashes of a thousand, in any order", () => {
    const peers = fleet(upTo(1000));
    const hash = (pod: string): string => createHash("sha256").update(`${namespace}/${pod}`).digest("hex");
    const byHash = upTo(1000)
      .map((number) => ({ pod: podOf(number), hash: hash(podOf(number)) }))
      .sort((a, b) => (a.hash < b.hash ? -1 : 1));
    const shuffled = fc.shuffledSubarray([...peers], { minLength: peers.length });
    fc.assert(
      fc.property(shuffled, (peers) => {
        const chosen = byHash.slice(0, 9).map(({ pod }) => isPreferredCandidate({ namespace, pod }, peers));
        assert.deepEqual(chosen, [true, true, true, true, true, true, true, false, false]);
      }),
      { numRuns: 10 },
    );
  });

  it("changes at most two pods when one joins or leaves", () => {
    const numbers = fc.uniqueArray(fc.nat(10_000), { minLength: 9, maxLength: 40 });
    fc.assert(
      fc.property(numbers, ([gone = 0, ...others]) => {
        const before = chosen(fleet([gone, ...others]));
        const after = chosen(fleet(others));
        const left = before.filter((pod) => !after.includes(pod));
        const came = after.filter((pod) => !before.includes(pod));
        const wasChosen = before.includes(podOf(gone));
        assert.deepEqual(left, wasChosen ? [podOf(gone)] : []);
        assert.equal(came.length, wasChosen ? 1 : 0);
      }),
    );
  });
});
