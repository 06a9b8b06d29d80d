import { readFields } from "../../lib/contract/readFields.ts";
import type { ProvisionError } from "../../lib/contract/status/ProvisionError.ts";
import { askWebhooks } from "../cluster/askWebhooks.ts";
import type { Installation } from "../cluster/Installation.ts";
import { seenItems } from "../cluster/observe.ts";
import type { ClusterApi } from "../cluster/openCluster.ts";
import type { Finding } from "../findings/Finding.ts";
import { text } from "./boundedText.ts";

/**
 * What the provisioner can't read or write. Empty if it can't be asked, or is older than 0.2.0: this only explains
 * faults whose effects other findings show.
 */
export async function observeProvisioning(
  api: ClusterApi,
  installation: Installation | undefined,
  signal: AbortSignal,
): Promise<readonly ProvisionError[]> {
  const answer = await askWebhooks(api, installation, "/provisioning", signal);
  return seenItems(answer)
    .map(readFields)
    .map(({ namespace, detail }) => ({
      ...(text(namespace) !== "" && { namespace: text(namespace) }),
      detail: text(detail),
    }));
}

export function provisioningFindings(
  errors: readonly ProvisionError[],
  only: string | undefined,
): readonly Finding[] {
  const action =
    "if the webhook is forbidden, run helm upgrade with the same values, which restores its roles; otherwise raise the quota or change the policy that the message names";
  return errors
    .filter(({ namespace = only }) => only === undefined || namespace === only)
    .map(({ detail }) => ({ severity: "warning", code: "provisioning-fails", detail, action }));
}
