import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { describeDropped, ObjectFilter } from "../../../lib/kube/ObjectFilter.ts";
import { type FieldTree, keepFields } from "../../../lib/kube/keepFields.ts";

describe("the kept fields", () => {
  it("are the configured ones, in objects and in list items, if they exist", () => {
    const tree: FieldTree = {
      metadata: { name: true, labels: { a: true } },
      ports: { port: true },
      status: { ip: true },
    };
    const object = {
      metadata: { name: "x", labels: { a: "1", b: "2" }, managedFields: [{}] },
      ports: [{ port: 1, name: "p" }, { name: "q" }, 7],
      spec: {},
    };
    assert.deepEqual(keepFields(object, tree), {
      metadata: { name: "x", labels: { a: "1" } },
      ports: [{ port: 1 }, {}, 7],
    });
    assert.deepEqual(object.metadata.labels, { a: "1", b: "2" }, "what came is not changed");
  });

  it("may be the result of a function, and values of another type are kept", () => {
    assert.deepEqual(keepFields({ a: 3 }, { a: (value: unknown) => Number(value) + 1 }), { a: 4 });
    assert.deepEqual(keepFields({ a: "text" }, { a: { b: true } }), { a: "text" });
    assert.equal(keepFields(null, { a: true }), null);
  });

  it("are only an object's own", () => {
    const object = JSON.parse('{"__proto__":{"x":1},"constructor":2}') as object;
    const tree = JSON.parse('{"constructor":true,"toString":true}') as FieldTree;
    const kept = keepFields(object, tree) as object;
    assert.deepEqual(Object.entries(kept), [["constructor", 2]]);
  });
});

function node(namespace: string, number: number): KubeObject {
  return {
    apiVersion: "stellar.org/v1alpha1",
    kind: "StellarNode",
    metadata: { namespace, name: `n${number}` },
  };
}

describe("thousands of small objects in one namespace", () => {
  const fields = { StellarNode: { characters: 1_000, fields: { metadata: true } } } as const;
  let reported: string[];
  let filter: ObjectFilter;
  beforeEach(() => {
    reported = [];
    filter = new ObjectFilter(fields, (dropped) => reported.push(describeDropped(dropped)));
  });
  const held = (namespace: string, from: number, to: number): number =>
    Array.from({ length: to - from }, (_, index) => filter.cut(node(namespace, from + index))).filter(Boolean)
      .length;

  it("are kept up to 6,000, and the excess is reported once", () => {
    assert.equal(held("tenant", 0, 30_000), 6_000);
    assert.equal(held("tenant", 0, 6_000), 6_000, "those that are held change as before");
    assert.deepEqual(reported, [
      "ignoring StellarNode tenant/n6000: its namespace is at its limit with 6000 others",
    ]);
  });

  it("do not affect other namespaces", () => {
    held("tenant", 0, 7_000);
    assert.equal(held("honest", 0, 5_000), 5_000);
  });

  it("free their space when they are deleted, and at a new list", () => {
    held("tenant", 0, 7_000);
    filter.gone(node("tenant", 0));
    assert.equal(held("tenant", 7_000, 7_010), 1);
    filter.listing("StellarNode");
    assert.equal(held("tenant", 8_000, 8_010), 10);
  });
});

describe("large objects in one namespace", () => {
  it("are kept up to 8 Mi characters together, also if they grow later", () => {
    const fields = {
      EndpointSlice: { characters: 256 * 1024, fields: { metadata: true, endpoints: true } },
    } as const;
    const filter = new ObjectFilter(fields, () => undefined);
    const slice = (name: string, size: number) => ({
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: { namespace: "tenant", name },
      endpoints: ["x".repeat(size)],
    });
    const held = (size: number): number =>
      Array.from({ length: 1_000 }, (_, index) => filter.cut(slice(`s${index}`, size))).filter(Boolean)
        .length;
    assert.equal(held(10), 1_000);
    const limit = 8 * 1024 * 1024;
    assert.ok(held(20_000) * 20_000 <= limit);
    filter.listing("EndpointSlice");
    assert.equal(held(20_000), Math.floor(limit / 20_125));
  });
});
