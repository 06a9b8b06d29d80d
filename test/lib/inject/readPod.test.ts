import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { describeMalformedPod, readPod } from "../../../lib/inject/readPod.ts";

const withContainer = (fields: object) => ({ spec: { containers: [{ name: "core", ...fields }] } });

describe("reading a pod", () => {
  it("accepts null in optional fields, and leaves the range of numbers to the API server", () => {
    const pod = withContainer({ env: null, resources: { limits: { cpu: Infinity, memory: null } } });
    assert.equal(readPod(pod), pod);
  });

  it("names the field of the wrong type as a manifest's author would", () => {
    const cases = [
      [[], "the object must be a map"],
      [{}, "spec is missing"],
      [{ spec: { containers: [] } }, "spec.containers is empty"],
      [withContainer({ name: null }), "spec.containers[0].name is missing"],
      [withContainer({ env: {} }), "spec.containers[0].env must be a list"],
      [
        withContainer({ resources: { limits: { "a.example/b~1": true } } }),
        'spec.containers[0].resources.limits["a.example/b~1"] must be a quantity',
      ],
      [
        { metadata: { labels: { 0: false } }, ...withContainer({}) },
        'metadata.labels["0"] is the boolean false, and must be a string: quote it, as in "false"',
      ],
    ] as const;
    for (const [object, message] of cases)
      assert.deepEqual([readPod(object), describeMalformedPod(object)], [undefined, message]);
  });
});
