import assert from "node:assert/strict";
import { it } from "node:test";
import type { Peer } from "../../../../lib/contract/Peer.ts";
import { planGraph } from "../DialGraph.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

function formOneNetwork(foreign: Partial<Peer>): void {
  const clusters = Array.from({ length: 200 }, (_, index) => Math.floor(index / 20));
  const peers = clusters.map((cluster, index) =>
    makeValidator(index, { name: `core-${index % 20}`, namespace: "validators", cluster: `c${cluster}` }),
  );
  // A validator's list has no cluster name for peers in its own cluster.
  const seen = (from: Peer, { cluster, ...peer }: Peer): Peer =>
    cluster === undefined || cluster === from.cluster ? peer : { ...peer, ...foreign, cluster };
  const graph = planGraph(peers, 8, seen);
  assert.ok(graph.isConnected());
  for (const gone of new Set(clusters))
    assert.ok(graph.isConnected(new Set([...clusters.keys()].filter((index) => clusters[index] === gone))));
  // Core accepts 64.
  assert.ok(graph.mostDialed() <= 40, `${graph.mostDialed()} dial one`);
  assert.ok(graph.diameter() <= 5, `${graph.diameter()} steps`);
}

it("ten linked clusters of 20 validators with the same names form one network, also without one of them", () => {
  formOneNetwork({});
});

it("so do ten clusters that share Services, although each namespace counts as one in all of them", () => {
  formOneNetwork({ imported: true });
});
