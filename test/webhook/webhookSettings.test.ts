import assert from "node:assert/strict";
import { it } from "node:test";
import { ConfigurationError } from "../../lib/runtime/ConfigurationError.ts";
import { parseWebhookSettings } from "../../webhook/webhookSettings.ts";

const needed = {
  AGENT_IMAGE: "agent:1",
  POD_NAME: "webhook-0",
  POD_NAMESPACE: "stellar-system",
  POD_UID: "u",
};

it("the required settings are enough", () => {
  const settings = parseWebhookSettings(needed, "1.0.0");
  assert.deepEqual(settings.address, { host: "::", port: 10_250 });
  assert.deepEqual(settings.health, { host: "::", port: 8080 });
  assert.deepEqual(settings.service, { namespace: "stellar-system", name: "stellar-peer-discovery" });
  assert.equal(settings.drainDelay, 5000);
  assert.equal(settings.injection.version, "1.0.0");
  assert.ok(Object.isFrozen(settings));
});

it("errors in both groups of settings are reported together", () => {
  const environment = {
    POD_NAME: "webhook-0",
    WEBHOOK_ADDRESS: "here",
    HEALTH_ADDRESS: "0.0.0.0:70000",
    LOG_LEVEL: "loud",
    DRAIN_DELAY: "soon",
    SIDECAR_MODE: "both",
    CERTIFICATE_NAMES: "127.0.0.1,not a name",
    NAMESPACE_SELECTOR: "team of one",
  };
  assert.throws(
    () => parseWebhookSettings(environment, "1.0.0"),
    (error) => {
      assert.ok(error instanceof ConfigurationError);
      const names = error.problems.map((problem) => problem.split(" ")[0]);
      assert.deepEqual(
        new Set(names),
        new Set([
          "AGENT_IMAGE",
          "CERTIFICATE_NAMES",
          "NAMESPACE_SELECTOR",
          "DRAIN_DELAY",
          "HEALTH_ADDRESS",
          "LOG_LEVEL",
          "POD_NAMESPACE",
          "POD_UID",
          "SIDECAR_MODE",
          "WEBHOOK_ADDRESS",
        ]),
      );
      return true;
    },
  );
});

it("an IPv6 address to listen on is taken out of its brackets", () => {
  assert.deepEqual(parseWebhookSettings({ ...needed, WEBHOOK_ADDRESS: "[::]:10250" }, "1").address, {
    host: "::",
    port: 10_250,
  });
});

it("further names are a list, selectors are taken unchanged", () => {
  const environment = {
    CERTIFICATE_NAMES: "127.0.0.1,webhook.test",
    NAMESPACE_SELECTOR: "team=a,example.org/b=,control-plane notin (true)",
    POD_SELECTOR: "!batch",
  };
  const settings = parseWebhookSettings({ ...needed, ...environment }, "1");
  assert.deepEqual(settings.certificateNames, ["127.0.0.1", "webhook.test"]);
  const { namespaceSelector, podSelector } = settings.provisioner;
  assert.deepEqual([namespaceSelector, podSelector], [environment.NAMESPACE_SELECTOR, "!batch"]);
});

it("evictions need a view of all validators, which a selector of pods narrows", () => {
  const parse = (more: Readonly<Record<string, string>>) => parseWebhookSettings({ ...needed, ...more }, "1");
  assert.throws(() => parse({ REMEDIATION: "evict", POD_SELECTOR: "!batch" }), /REMEDIATION .* POD_SELECTOR/);
  assert.equal(parse({ REMEDIATION: "evict" }).provisioner.remediation, "evict");
});
