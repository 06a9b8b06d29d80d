import type { WebhookConfiguration } from "../../../lib/kube/KubeObject.ts";
import type { Plane } from "../../../testkit/cluster/planes.ts";
import { prepareWebhook } from "../../../testkit/programs/WebhookReplica.ts";
import { readWebhookImage } from "../../../testkit/programs/readLimits.ts";
import { Program } from "../measure/Program.ts";
import type { Contender } from "./Contender.ts";

const name = "stellar-peer-discovery";

/** The webhook's bundle with its image's flags, and the settings and rights from the chart in `namespace`. */
export function ownContender(plane: Plane, namespace: string, directory: string): Contender {
  return {
    name: "webhook",
    start: async () => {
      const { environment, port, probeUrl } = await prepareWebhook({ plane, namespace, directory });
      const image = await readWebhookImage();
      const args = [...image.flags, "dist/webhook.js"];
      const settings = { ...image.environment, ...environment };
      const program = new Program(process.execPath, args, settings, "dropped");
      const ready = await program.ready(`${probeUrl}/readyz`);
      return { program, ready, target: { port, path: "/mutate", ca: await readBundle(plane) } };
    },
  };
}

/** The caBundle that the API server would use to verify the webhook. */
async function readBundle({ api }: Plane): Promise<string> {
  const reference = {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    name,
  };
  const found = await api.get<WebhookConfiguration>(reference, { signal: AbortSignal.timeout(10_000) });
  return Buffer.from(found.webhooks?.[0]?.clientConfig?.caBundle ?? "", "base64").toString();
}
