import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { objects } from "../../../../testkit/fixtures/objects.ts";
import { viewOf } from "../../../../testkit/fixtures/viewOf.ts";

const { endpoint, node, slice } = objects;

const testnet = { "stellar-network": "Testnet", "stellar.org/node-type": "Validator" };

function range<T>(length: number, make: (index: number) => T): readonly T[] {
  return Array.from({ length }, (_, index) => make(index));
}

/** `count` Services in the namespace `crowd`, each with 100 distinct pods. */
function crowd(count: number, labels: Readonly<Record<string, string>>, name = "s"): readonly unknown[] {
  return range(count, (service) => {
    const pods = range(100, (index) => endpoint(`10.1.${service}.${index}`, { pod: `p${service}-${index}` }));
    return slice(`${name}${100 + service}`, pods, { namespace: "crowd", labels });
  });
}

describe("a namespace with more endpoints than the list can have", () => {
  const honest = slice("core", [endpoint("10.0.0.1", { pod: "core-0" })], { labels: testnet });
  const imported = { ...testnet, "multicluster.kubernetes.io/source-cluster": "east" };

  for (const [kind, labels, nodes] of [
    ["its Services", testnet, undefined],
    ["its multi-cluster Services", imported, undefined],
    ["its multi-cluster Services, beside StellarNodes", imported, [node("core")]],
  ] as const)
    it(`has entries for 6,000 behind ${kind}, and one omission for the rest, in any order`, () => {
      const slices = [honest, ...crowd(70, labels)];
      const view = viewOf({ slices, ...(nodes && { nodes }) });
      assert.equal(view.peers.length + view.omissions.length, 1 + 6_000 + 1);
      assert.ok(view.peers.some(({ namespace }) => namespace === "val"));
      const rest = view.omissions.filter(({ detail }) => detail.includes("EndpointSlices"));
      assert.deepEqual(rest, [
        {
          namespace: "crowd",
          name: "s160",
          reason: "list-full",
          detail: "its namespace has more than 6000 endpoints; 10 EndpointSlices don't count",
        },
      ]);
      assert.deepEqual(viewOf({ slices: slices.toReversed(), ...(nodes && { nodes }) }), view);
    });

  it("has no such omission if it does not count", () => {
    const counted = { which: "enabled", names: new Set(["val"]) } as const;
    const { omissions } = viewOf({ slices: [honest, ...crowd(70, testnet)], counted });
    assert.deepEqual(new Set(omissions.map(({ reason }) => reason)), new Set(["namespace-not-enabled"]));
  });

  it("loses no validator to endpoints that never have entries", () => {
    const six = range(70, (index) =>
      slice(
        `a${index}`,
        range(100, () => endpoint("fd00::1")),
        { addressType: "IPv6", labels: testnet },
      ),
    );
    const { peers } = viewOf({ slices: [...six, honest] });
    assert.equal(peers.length, 1);
  });
});
