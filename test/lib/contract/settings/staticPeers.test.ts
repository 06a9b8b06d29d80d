import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { AnyPeer } from "../../../../lib/contract/Peer.ts";
import { staticPeers } from "../../../../lib/contract/settings/staticPeers.ts";

function parse(text: string): readonly AnyPeer[] | undefined {
  return staticPeers().parse(text);
}

const common = { namespace: "", nodeType: "External" };

describe("static peers", () => {
  it("are addresses or names, each with a port, and with a network if only one has them", () => {
    const testnet = { network: "testnet", networkPassphrase: "Test SDF Network ; September 2015" };
    assert.deepEqual(parse("192.0.2.1:11625, Testnet=core.example:443, harbour=core-0:1"), [
      {
        ...common,
        name: "192.0.2.1:11625",
        ip: "192.0.2.1",
        port: 11_625,
        peerString: "192.0.2.1:11625",
        network: "",
      },
      {
        ...common,
        name: "Testnet=core.example:443",
        host: "core.example",
        port: 443,
        peerString: "core.example:443",
        ...testnet,
      },
      {
        ...common,
        name: "harbour=core-0:1",
        host: "core-0",
        port: 1,
        peerString: "core-0:1",
        network: "harbour",
      },
    ]);
  });

  it("may be written one per line, and have Core's default port without one", () => {
    const clean = parse("core.example:11625,testnet=192.0.2.1:11625");
    assert.equal(clean?.length, 2);
    assert.deepEqual(parse("core.example\r\n testnet=192.0.2.1\n"), clean);
  });

  it("call the public network mainnet, however it is given", () => {
    for (const name of ["public", "Pubnet", "mainnet"])
      assert.equal(parse(`${name}=192.0.2.1:1`)?.[0]?.network, "mainnet");
  });

  for (const wrong of [
    "core.example:",
    "11625",
    "core.example:0",
    "=core.example:1",
    "a=b=core.example:1",
    "-core.example:1",
    "core..example:1",
    "core_0.example:1",
    "192.0.2:1",
    "192.0.2.256:1",
    "2001:db8::1:1",
    "testnet=127.0.0.1:1",
    `${"a".repeat(64)}.example:1`,
    `${"a.".repeat(127)}aa:1`,
  ])
    it(`are not ${wrong.slice(0, 40)}`, () => assert.equal(parse(wrong), undefined));
});
