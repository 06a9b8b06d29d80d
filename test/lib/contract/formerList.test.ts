import assert from "node:assert/strict";
import { it } from "node:test";
import { compareLists } from "../../../agent/apply/choose/compareLists.ts";
import { makePeer } from "../../../agent/discover/plan/Entry.ts";
import { readNetwork } from "../../../agent/discover/read/observedNetwork.ts";
import { hasStatedNames, withStatedName } from "../../../lib/contract/formerList.ts";
import { knownPassphrases, networkOf } from "../../../lib/contract/networks.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { isRendering, networkFileName, renderPeers } from "../../../lib/contract/renderPeers.ts";

function discovered(stated: unknown, passphrase?: string, number = 1): Peer {
  const network = readNetwork(stated, passphrase);
  assert.ok(network);
  const host = `10.0.0.${number}`;
  return makePeer({ namespace: "a", name: `v${number}`, host, port: 1, pod: undefined, network }) as Peer;
}

function networkLists(peers: readonly Peer[]): object {
  return Object.fromEntries(
    Object.entries(renderPeers(peers)).filter(([key]) => /^peers\..+\.txt$/.test(key)),
  );
}

it("a list has the keys of both formats, with either kind of names", () => {
  const peers = [
    discovered("Custom", "p"),
    discovered("Custom", undefined, 2),
    discovered("pubnet", undefined, 3),
  ];
  for (const named of [peers, peers.map(withStatedName)])
    assert.deepEqual(networkLists(named), {
      [`peers.${networkOf("p")}.txt`]: "10.0.0.1:1\n",
      "peers.custom.txt": "10.0.0.1:1\n10.0.0.2:1\n",
      "peers.mainnet.txt": "10.0.0.3:1\n",
      "peers.pubnet.txt": "10.0.0.3:1\n",
    });
});

it("a name that ends like a hash keeps its former key, unless that is another network's", () => {
  const spaced = networkFileName("my net");
  const name = spaced.slice("peers.".length, -".txt".length);
  assert.equal(renderPeers([discovered(name)])[spaced], "10.0.0.1:1\n");
  assert.equal(renderPeers([discovered(name), discovered("my net", undefined, 2)])[spaced], "10.0.0.2:1\n");
});

it("today's names are never taken for those of format 1", () => {
  for (const name of ["custom", "custom-9e1f", "lab", "pubnet", "public", "mainnet", "testnet"])
    for (const stated of [name, { custom: name }])
      for (const passphrase of [undefined, "p", ...knownPassphrases.values()])
        assert.ok(!hasStatedNames([discovered(stated, passphrase)]), JSON.stringify([stated, passphrase]));
});

it("a list with the stated names is recognized, and does not differ from an agent's view", () => {
  const view = [discovered("Custom", "p"), discovered("Public", undefined, 2)];
  const list = view.map(withStatedName);
  assert.deepEqual(
    list.map(({ network }) => network),
    ["custom", "public"],
  );
  assert.ok(list.every((peer) => hasStatedNames([peer])));
  assert.equal(compareLists(view, list).count, 0);
});

it("a list without the former keys counts as rendered, and one with an edited key does not", () => {
  const peers = [discovered("mainnet")];
  const { "peers.pubnet.txt": _former, ...released } = renderPeers(peers);
  assert.ok(isRendering({ ...released, revision: "1.1" }, peers));
  assert.ok(!isRendering({ ...released, "peers.pubnet.txt": "6.6.6.6:1\n" }, peers));
});
