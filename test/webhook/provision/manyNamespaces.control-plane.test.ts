import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { labels } from "../../../lib/contract/names.ts";
import { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { ConfigMap, KubeObject } from "../../../lib/kube/KubeObject.ts";
import { systemClock } from "../../../lib/runtime/Clock.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { eventually, longPatience, patience } from "../../../testkit/time/eventually.ts";
import { patientCall } from "../../../testkit/api/neverAborted.ts";
import { RunningProvisioner } from "../../../testkit/programs/RunningProvisioner.ts";

const control = await useControlPlane(import.meta.url);
/** `npm run test:long -- namespaces` uses 500. */
const count = Number(process.env["NAMESPACES"] ?? 80);

describe(`the provisioner with ${count} labelled namespaces`, { skip: control.skip }, () => {
  let api: HttpKubeApi;
  let peers: string;
  let running: RunningProvisioner;
  const call = patientCall;
  const own = { "test-run": control.prefix };

  const copies = async (): Promise<readonly ConfigMap[]> => {
    const labelSelector = `${labels.provisionedFor}=${peers}`;
    const { items } = await api.list<ConfigMap>({ apiVersion: "v1", kind: "ConfigMap", labelSelector }, call);
    return items.filter(({ metadata }) => metadata.namespace !== peers);
  };

  before(async () => {
    if (control.skip) return;
    api = new HttpKubeApi({ connection: control.adminConnection, clock: systemClock });
    peers = await control.namespace("peers");
    const numbers = Array.from({ length: count }, (_, index) => index);
    const create = async (): Promise<void> => {
      for (let number = numbers.pop(); number !== undefined; number = numbers.pop()) {
        const metadata = {
          name: `${control.prefix}-n${number}`,
          labels: { ...own, [labels.injection]: "enabled" },
        };
        await api.create<KubeObject>({ apiVersion: "v1", kind: "Namespace", metadata }, call);
      }
    };
    await Promise.all(Array.from({ length: 10 }, create));
    const clusterRole = `${control.prefix}-agent`;
    running = new RunningProvisioner({
      api,
      peersNamespace: peers,
      clusterRole,
      namespaceLabels: own,
    });
    await eventually("all have a copy", longPatience, async () => (await copies()).length === count);
  });
  after(async () => {
    if (control.skip) return;
    await running.stop();
    api.close();
  });

  it("brings a change to all of them", async () => {
    const reference = { apiVersion: "v1", kind: "ConfigMap", namespace: peers, name: "stellar-peers" };
    await api.patch(reference, { type: "merge", body: { data: { revision: "3.1" } } }, call);
    await eventually("all copies follow", longPatience, async () =>
      (await copies()).every(({ data }) => data?.["revision"] === "3.1"),
    );
  });

  it("is not held up by a namespace that is being deleted, and has nothing to say of it", async () => {
    const going = `${control.prefix}-n2`;
    await api.delete({ apiVersion: "v1", kind: "Namespace", name: going }, call);
    const reference = { apiVersion: "v1", kind: "ConfigMap", namespace: peers, name: "stellar-peers" };
    await api.patch(reference, { type: "merge", body: { data: { revision: "3.2" } } }, call);
    await eventually("all others follow", longPatience, async () => {
      const others = (await copies()).filter(({ metadata }) => metadata.namespace !== going);
      return others.length === count - 1 && others.every(({ data }) => data?.["revision"] === "3.2");
    });
    assert.deepEqual(running.provisioner.status().failed, []);
  });

  it("is not held up by namespaces that forbid the copy, and reports each once", async () => {
    const [first, second] = [`${control.prefix}-n0`, `${control.prefix}-n1`];
    const quota = {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: "none", namespace: first },
      spec: { hard: { "count/configmaps": "0" } },
    };
    await control.kubectl(["create", "-f", "-"], JSON.stringify(quota));
    const status = JSON.stringify({
      status: { hard: { "count/configmaps": "0" }, used: { "count/configmaps": "0" } },
    });
    await control.kubectl([
      "patch",
      "-n",
      first,
      "resourcequota/none",
      "--subresource=status",
      "--type=merge",
      "-p",
      status,
    ]);
    for (const namespace of [first, second])
      await api.delete({ apiVersion: "v1", kind: "ConfigMap", namespace, name: "stellar-peers" }, call);
    const title = `ConfigMap ${first}/stellar-peers`;
    await eventually("the refusal is shown", patience, () =>
      running.provisioner.status().failed.includes(title),
    );
    await eventually("the other has its copy", patience, async () =>
      (await copies()).some(({ metadata }) => metadata.namespace === second),
    );
    const reported = running.log.about("provision.failed").filter(({ object }) => object === title);
    assert.equal(reported.length, 1);
    assert.match(reported[0]?.message ?? "", /exceeded quota|forbidden/);
  });
});
