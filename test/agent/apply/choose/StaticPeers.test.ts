import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { StaticPeers } from "../../../../agent/apply/choose/StaticPeers.ts";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const [first, second] = [makeExternal(1), makeExternal(2)];
const own = new StaticPeers([first, second]);

describe("static peers", () => {
  it("are added to others, unless these have them already", () => {
    assert.deepEqual(own.joinedTo([makeValidator(1)]), [makeValidator(1), first, second]);
    assert.deepEqual(own.joinedTo([second, makeValidator(1)]), [second, makeValidator(1), first]);
  });

  it("are added even if a validator claims their address", () => {
    const claim = { ...makeValidator(1), ip: first.ip, peerString: first.peerString };
    assert.deepEqual(own.joinedTo([claim]), [claim, first, second]);
  });

  it("give the same array for the same array, so that the plan is reused", () => {
    const peers = [makeValidator(1)];
    assert.equal(own.joinedTo(peers), own.joinedTo(peers));
  });
});
