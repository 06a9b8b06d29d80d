import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { describeOutbound } from "../../../../agent/apply/slots/describeOutbound.ts";
import type { CorePeer } from "../../../../agent/core/CoreApi.ts";

const inside = ["10.96.0.6", "172.20.0.1", "192.168.0.1", "100.64.0.1"];
const outside = ["172.32.0.1", "100.128.0.1", "203.0.113.1"];

/** The hosts of Core's outbound peers that count as listed, although the list has none of them. */
function protectedHosts(knowsAll: boolean): readonly string[] {
  const connections = [...inside, ...outside].map((host): CorePeer => ({
    id: host,
    address: `${host}:11625`,
    authenticated: true,
    direction: "outbound",
  }));
  return describeOutbound(connections, { peers: [], knowsAll, nodeIds: [] }, [], () => false)
    .filter(({ isListed }) => isListed)
    .map(({ id }) => id);
}

describe("an outbound peer at an address that is not listed", () => {
  it("is a stranger if the agent can recognize every validator", () => {
    assert.deepEqual(protectedHosts(true), []);
  });

  it("may otherwise be a validator behind a Service, if the address is private", () => {
    assert.deepEqual(protectedHosts(false), inside);
  });
});
