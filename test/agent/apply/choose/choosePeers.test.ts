import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { choosePeers } from "../../../../agent/apply/choose/choosePeers.ts";
import type {
  ChosenPeers,
  PeerCandidates,
  ViewCandidate,
} from "../../../../agent/apply/choose/choosePeers.ts";
import type { MountedDocument } from "../../../../agent/files/MountedList.ts";
import type { Peer } from "../../../../lib/contract/Peer.ts";
import { makeDocument } from "../../../../testkit/fixtures/makeDocument.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const [own, two, three] = [makeValidator(1), makeValidator(2), makeValidator(3)];

function seen(peers: readonly Peer[], differing: Partial<ViewCandidate> = {}): ViewCandidate {
  return { peers, hash: makeDocument(peers).hash, since: 1_000, provenAt: 5_000, fresh: true, ...differing };
}

function mountedAt(receivedAt: number, peers: readonly Peer[]): MountedDocument {
  return { document: makeDocument(peers), receivedAt };
}

function choose(given: Partial<PeerCandidates>): ChosenPeers | undefined {
  return choosePeers({ view: undefined, mounted: undefined, waited: true, ...given });
}

const view = seen([own, two]);
const stale = seen([own, two], { fresh: false });
const newer = mountedAt(5_001, [own, three]);
const older = mountedAt(5_000, [own, three]);
const created = { ...newer, document: { ...newer.document, revision: { epoch: 0, sequence: 0 } } };

describe("the chosen peers", () => {
  it("are those of a fresh view, whatever is mounted", () => {
    for (const mounted of [undefined, older, newer])
      assert.deepEqual(choose({ view, mounted }), {
        source: "picture",
        reason: "its answer is up to date",
        peers: [own, two],
        hash: view.hash,
        since: 1_000,
      });
  });

  it("are undefined while the agent waits for its first view, whatever is mounted", () => {
    assert.equal(choose({ waited: false, mounted: newer }), undefined);
  });

  it("are undefined without a view and a list", () => {
    assert.equal(choose({}), undefined);
  });

  it("are those of the mounted list if no view arrived in time", () => {
    assert.deepEqual(choose({ mounted: older }), {
      source: "file",
      reason: "the API has not answered this agent yet",
      peers: [own, three],
      hash: older.document.hash,
      since: 5_000,
    });
  });

  it("are those of a mounted list that is newer than an outdated view", () => {
    assert.deepEqual(choose({ view: stale, mounted: newer }), {
      source: "file",
      reason: "it is newer than this agent's last view of the API",
      peers: [own, three],
      hash: newer.document.hash,
      since: 5_001,
    });
  });

  for (const [what, mounted] of [
    ["nothing is mounted", undefined],
    ["the mounted list came before its last proof", older],
    ["no agent has published the mounted list yet", created],
  ] as const)
    it(`are those of an outdated view if ${what}`, () => {
      assert.deepEqual(choose({ view: stale, mounted }), {
        source: "last-picture",
        reason: "the API does not answer, and no newer list is mounted",
        peers: [own, two],
        hash: stale.hash,
        since: 1_000,
      });
    });

  it("do not depend on revisions of published lists", () => {
    for (const revision of ["1.1", "9.9"]) {
      const mounted = { ...older, document: makeDocument([own, three], revision) };
      assert.equal(choose({ view, mounted })?.source, "picture");
      assert.equal(choose({ view: stale, mounted })?.source, "last-picture");
      assert.equal(choose({ view: stale, mounted: { ...mounted, receivedAt: 5_001 } })?.source, "file");
    }
  });

  const peers = fc.subarray(Array.from({ length: 6 }, (_, index) => makeValidator(index + 1)));
  const time = fc.integer({ min: 0, max: 5 });
  const candidates: fc.Arbitrary<PeerCandidates> = fc.record({
    view: fc.option(
      fc
        .record({ peers, since: time, provenAt: time, fresh: fc.boolean() })
        .map((drawn) => seen(drawn.peers, drawn)),
      { nil: undefined },
    ),
    mounted: fc.option(
      fc.tuple(time, peers).map(([receivedAt, listed]) => mountedAt(receivedAt, listed)),
      { nil: undefined },
    ),
    waited: fc.boolean(),
  });
  it("always come from one source, and never from a list older than the view", () => {
    fc.assert(
      fc.property(candidates, (drawn) => {
        const { view: ownView, mounted, waited } = drawn;
        const chosen = choosePeers(drawn);
        const mayCount = {
          picture: ownView?.fresh === true,
          file:
            mounted !== undefined &&
            (ownView ? !ownView.fresh && mounted.receivedAt > ownView.provenAt : waited),
          "last-picture": ownView?.fresh === false && (mounted?.receivedAt ?? -1) <= ownView.provenAt,
        };
        assert.deepEqual(
          Object.entries(mayCount).flatMap(([source, may]) => (may ? [source] : [])),
          chosen ? [chosen.source] : [],
        );
        if (!chosen) return;
        const source = chosen.source === "file" ? mounted?.document.peers : ownView?.peers;
        assert.equal(chosen.peers, source);
      }),
    );
  });
});
