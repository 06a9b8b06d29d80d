import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { annotations } from "../../../lib/contract/names.ts";
import { planInjection } from "../../../lib/inject/planInjection.ts";
import { injectionContext } from "../../../testkit/fixtures/injectionContext.ts";

function validator(spec: object = {}, metadata: object = {}): Record<string, unknown> {
  return {
    metadata: { name: "v-0", labels: { "stellar.org/node-type": "Validator" }, ...metadata },
    spec: { containers: [{ name: "core", image: "core" }], ...spec },
  };
}

function outcome(pod: unknown): string {
  const decision = planInjection(pod, injectionContext());
  return decision.action === "inject" ? "inject" : decision.reason;
}

describe("a null in a map is what Kubernetes reads it as", () => {
  it("in labels and annotations an empty text", () => {
    const labels = { "stellar.org/node-type": "Validator", "app.kubernetes.io/version": null };
    assert.equal(outcome(validator({}, { labels })), "inject");
    assert.equal(outcome(validator({}, { annotations: { "example.org/a": null } })), "inject");
    assert.equal(
      outcome(validator({}, { annotations: { [annotations.reload]: null } })),
      "invalid-annotation",
    );
  });

  it("in resources a quantity of 0", () => {
    const resources = { limits: { cpu: null } };
    assert.equal(outcome(validator({ containers: [{ name: "core", resources }] })), "inject");
  });
});

describe("pods at the edge", () => {
  it("an ordinary init container may have the agent's port: it has ended when the agent starts", () => {
    const ports = [{ containerPort: 11_627 }];
    assert.equal(outcome(validator({ initContainers: [{ name: "init", ports }] })), "inject");
    const sidecar = { name: "init", ports, restartPolicy: "Always" };
    assert.equal(outcome(validator({ initContainers: [sidecar] })), "health-port-taken");
  });

  it("pods for Windows are known by their nodeSelector, too", () => {
    const nodeSelector = { "kubernetes.io/os": "windows" };
    assert.equal(outcome(validator({ nodeSelector })), "windows-pod");
    assert.equal(outcome(validator({ nodeSelector: { "kubernetes.io/os": "linux" } })), "inject");
  });

  it("annotations may have 256 KiB, the agent's among them", () => {
    const own = annotations.injectedVersion.length + "1.2.3".length;
    const filled = (bytes: number) => ({ a: "x".repeat(256 * 1024 - own - 1 + bytes) });
    assert.equal(outcome(validator({}, { annotations: filled(0) })), "inject");
    assert.equal(outcome(validator({}, { annotations: filled(1) })), "annotations-full");
  });
});
