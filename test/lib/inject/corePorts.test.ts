import assert from "node:assert/strict";
import { it } from "node:test";
import { annotations, labels } from "../../../lib/contract/names.ts";
import { corePortsOf } from "../../../lib/inject/corePorts.ts";
import { portCases } from "./portCases.ts";

const defaults = { coreHttpPort: 11_626, corePeerPort: 11_625 };

for (const { title, pod, http, peer } of portCases)
  it(title, () => assert.deepEqual(corePortsOf(pod, defaults), { coreHttpPort: http, corePeerPort: peer }));

it("a pod without containers, and with an invalid annotation, has the defaults", () => {
  const metadata = {
    labels: { [labels.nodeType]: "Validator" },
    annotations: { [annotations.corePeerPort]: "x" },
  };
  assert.deepEqual(corePortsOf({ metadata }, defaults), defaults);
});
