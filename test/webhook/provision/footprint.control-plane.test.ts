import assert from "node:assert/strict";
import { it } from "node:test";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { readLimits } from "../../../testkit/programs/readLimits.ts";
import { WebhookAmongNamespaces } from "../../../testkit/programs/WebhookAmongNamespaces.ts";

const control = await useControlPlane(import.meta.url, { alone: true });
/** `npm run test:long -- namespaces` uses 500. */
const count = Number(process.env["NAMESPACES"] ?? 40);
/** Set `VALIDATORS=5500` for a full list of 1 MB. */
const validators = Number(process.env["VALIDATORS"] ?? 20);

it(
  `the webhook stays within its container's memory while it copies ${validators} validators to ${count} namespaces`,
  { skip: control.skip },
  async () => {
    const { memory } = await readLimits("webhook");
    const webhook = await WebhookAmongNamespaces.open(control, count);
    try {
      for (const added of [1, 2, 3]) await webhook.publish(validators + added);
      assert.ok(webhook.mostResident < memory, `${webhook.mostResident} of ${memory} bytes`);
    } finally {
      await webhook.close();
    }
  },
);
