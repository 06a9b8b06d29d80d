import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience } from "../../../testkit/time/eventually.ts";
import { RunningProvisioner } from "../../../testkit/programs/RunningProvisioner.ts";

const control = await useControlPlane(import.meta.url);

describe("pods that the webhook's own selectors leave out", { skip: control.skip }, () => {
  it("are not missed as pods without an agent, and so never evicted", async () => {
    const own = { "test-run": control.prefix };
    const api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    const peersNamespace = await control.namespace("peers");
    const namespace = await control.namespace("validators", { ...own, [labels.injection]: "enabled" });
    const create = async (name: string, more: Readonly<Record<string, string>>): Promise<unknown> => {
      const metadata = { namespace, name, labels: { [labels.nodeType]: "Validator", ...more } };
      const containers = [{ name: "core", image: "core" }];
      const pod: KubeObject & { spec: object } = {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: { nodeName: "node", containers },
      };
      return api.create(pod, { signal: AbortSignal.timeout(10_000) });
    };
    await create("seen", {});
    await create("unseen", { batch: "yes" });
    const options = { api, peersNamespace, clusterRole: `${control.prefix}-agent`, namespaceLabels: own };
    const running = new RunningProvisioner({ ...options, podSelector: "!batch" });
    try {
      const line = `stellar_peer_webhook_pods_without_agent{namespace="${namespace}"} 1`;
      await eventually("the survey", longPatience, async () =>
        (await running.registry.metrics()).includes(line),
      );
      const missed = running.events.filter(({ reason }) => reason === "AgentMissing");
      assert.deepEqual([...new Set(missed.map(({ regarding }) => regarding.name))], ["seen"]);
    } finally {
      await running.stop();
      api.close();
    }
  });
});
