import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Contact } from "../../../../agent/apply/identify/PeerTargets.ts";
import { needContacts } from "../../../../agent/apply/plan/limitTargets.ts";
import type { CorePeer } from "../../../../agent/core/CoreApi.ts";
import { makeValidator } from "../makeValidator.ts";

function contact(index: number, differing: Partial<Contact> = {}): Contact {
  const peer = makeValidator(index);
  const addresses = [peer.peerString];
  const common = { planned: true, connection: undefined, isSelf: false, answers: true, problem: undefined };
  return { peer, addresses, tenants: [peer.namespace], ...common, ...differing };
}

function connected(index: number, differing: Partial<CorePeer & Contact> = {}): Contact {
  const { direction = "outbound", authenticated = true, planned = true } = differing;
  const address = makeValidator(index).peerString;
  return contact(index, { planned, connection: { address, direction, authenticated, id: `v${index}` } });
}

/** The names of the peers that stay planned. */
function needed(...contacts: readonly Contact[]): readonly string[] {
  return needContacts(contacts).flatMap(({ peer, planned }) => (planned ? [peer.name] : []));
}

describe("Core needs", () => {
  it("no further peer once it dials as many of the list as planned", () => {
    assert.deepEqual(needed(connected(2), contact(3), connected(4, { planned: false })), ["v2"]);
  });

  it("all planned peers as long as it dials fewer: calls from others take no slot", () => {
    assert.deepEqual(needed(connected(2), contact(3)), ["v2", "v3"]);
    for (const differing of [{ direction: "inbound" }, { authenticated: false }] as const)
      assert.deepEqual(needed(connected(2), contact(3), connected(4, { planned: false, ...differing })), [
        "v2",
        "v3",
      ]);
  });

  it("each peer that does not answer, so that it is reported", () => {
    const silent = contact(3, { answers: false });
    assert.deepEqual(needed(connected(2), silent, connected(4, { planned: false })), ["v2", "v3"]);
  });

  it("no more because one of the planned peers is itself", () => {
    const self = contact(3, { isSelf: true });
    assert.deepEqual(needed(connected(2), self, contact(4), connected(5, { planned: false })), ["v2", "v3"]);
  });
});
