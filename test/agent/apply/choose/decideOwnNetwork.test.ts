import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { decideOwnNetwork } from "../../../../agent/apply/choose/ownNetwork.ts";
import { networkOf } from "../../../../lib/contract/networks.ts";
import type { Peer } from "../../../../lib/contract/Peer.ts";
import { makeExternal } from "../../../../testkit/fixtures/makeExternal.ts";
import { makeValidator } from "../../../../testkit/fixtures/makeValidator.ts";

const self = { namespace: "validators", pod: "v1-0", ip: "10.0.0.1", peerPort: 11_625 };
const others = [makeValidator(2), makeValidator(3)];

function decide(own: readonly Peer[]): ReturnType<typeof decideOwnNetwork> {
  return decideOwnNetwork([...own, ...others], self, "Core's own ; 2026");
}

function networkIn(decision: ReturnType<typeof decideOwnNetwork>): string | undefined {
  return decision.ok ? decision.own?.network : decision.reason;
}

function withoutPod(differing: Parameters<typeof makeValidator>[1]): Peer {
  const { pod: _pod, ...peer } = makeValidator(1, differing);
  return peer;
}

describe("the agent's own network", () => {
  it("is the network of its own entry, with the passphrase of a public network", () => {
    const passphrase = "Test SDF Network ; September 2015";
    assert.deepEqual(decide([makeValidator(1)]), { ok: true, own: { network: "testnet", passphrase } });
  });

  it("has the passphrase in the entry, if there is one", () => {
    const entry = makeValidator(1, { network: "lab", networkPassphrase: "sc private lab ; 2026" });
    const own = { network: "lab", passphrase: "sc private lab ; 2026" };
    assert.deepEqual(decide([entry]), { ok: true, own });
  });

  it("has no passphrase if it is unknown", () => {
    assert.deepEqual(decide([makeValidator(1, { network: "lab" })]), {
      ok: true,
      own: { network: "lab", passphrase: undefined },
    });
  });

  const own: Readonly<Record<string, Peer>> = {
    "namespace and pod": makeValidator(1, { ip: "10.9.9.9" }),
    "address and port, of its namespace and without a pod": withoutPod({ name: "other" }),
    "the pod's name": withoutPod({ name: "v1-0", ip: "10.9.9.9" }),
    "the StellarNode's name": withoutPod({ name: "v1", ip: "10.9.9.9" }),
  };
  for (const [what, entry] of Object.entries(own))
    it(`finds its entry by ${what}`, () => {
      assert.equal(networkIn(decide([entry])), "testnet");
    });

  const foreign: Readonly<Record<string, Peer>> = {
    "its address in another namespace": makeValidator(1, { namespace: "elsewhere", pod: "x" }),
    "its address in another namespace, without a pod": withoutPod({ namespace: "elsewhere" }),
    "another pod of its namespace at its address": makeValidator(9, { ip: "10.0.0.1" }),
    "a namesake in another namespace": makeValidator(1, { namespace: "elsewhere", ip: "10.9.9.9" }),
    "another port at its address": makeValidator(9, { ip: "10.0.0.1", port: 1 }),
    "another pod of its namespace": makeValidator(1, { pod: "v1-1", ip: "10.9.9.9" }),
    "a static peer at its own address, which names no network": { ...makeExternal(1), ip: "10.0.0.1" },
  };
  it("does not change if another entry claims its address for another network", () => {
    const zz = makeValidator(1, { namespace: "elsewhere", pod: "x", network: "zz" });
    const reused = makeValidator(9, { ip: "10.0.0.1", network: "zz" });
    const decision = decide([makeValidator(1), zz, reused]);
    assert.equal(networkIn(decision), "testnet");
  });

  for (const [what, entry] of Object.entries(foreign))
    it(`is that of Core's passphrase, not that of ${what}`, () => {
      assert.equal(networkIn(decide([entry])), networkOf("Core's own ; 2026"));
    });

  it("is unknown without an entry until Core reports its passphrase", () => {
    assert.deepEqual(decideOwnNetwork(others, self, undefined), { ok: true, own: undefined });
  });

  it("is unknown if its entries name two networks", () => {
    const decision = decide([makeValidator(1), makeValidator(1, { network: "mainnet", port: 2 })]);
    assert.equal(networkIn(decision), "network-ambiguous");
  });

  it("is known if the validator is listed twice on one network", () => {
    const twice = [makeValidator(1), makeValidator(1, { ip: "203.0.113.1" })];
    assert.equal(networkIn(decide(twice)), "testnet");
  });
});
