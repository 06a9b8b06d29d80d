import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { annotations } from "../../../lib/contract/names.ts";
import type { HttpKubeApi } from "../../../lib/kube/http/HttpKubeApi.ts";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { makePeer } from "../../../testkit/fixtures/makePeer.ts";
import { makeStored } from "../../../testkit/fixtures/makeStored.ts";
import { useControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";
import { AttackedCluster, type Caller } from "../../../testkit/cluster/AttackedCluster.ts";
import { eventuallySays, outcome } from "../../../testkit/api/outcome.ts";
import { secretToken } from "./secretToken.ts";

const control = await useControlPlane(import.meta.url);

/** The service account of an injected pod. A tenant can create tokens for it. */
const account = "default";

describe("a tenant with the role edit in an enabled namespace", { skip: control.skip }, () => {
  let cluster: AttackedCluster;
  let tenant: HttpKubeApi;
  let honest: Caller;

  /** A list as an agent with this identity writes it, with some changes to its metadata. */
  const document = (identity: string, revision: string, metadata: object = {}): object => {
    const { data, metadata: made } = makeStored([makePeer(1)], revision);
    const own = { [annotations.holder]: identity, [annotations.revision]: revision };
    const { annotations: more = {}, ...rest } = metadata as { annotations?: object };
    return { data, metadata: { annotations: { ...made.annotations, ...own, ...more }, ...rest } };
  };

  /** Attacks as a caller that has agent permissions but is not a pod. Returns the outcome of each attempt. */
  async function attack(api: HttpKubeApi): Promise<readonly string[]> {
    const stored = (await cluster.lease())?.spec;
    const highest = { holderIdentity: "a/b/c", leaseTransitions: 2_147_483_647, leaseDurationSeconds: 15 };
    const said = [
      await cluster.patch(api, document("a/b/c", "2000000000.1")),
      await cluster.claim(api, highest),
      await cluster.claim(api, { holderIdentity: "" }),
    ];
    assert.deepEqual((await cluster.lease())?.spec, stored, said.join());
    return said;
  }
  const refused = async (api: HttpKubeApi): Promise<void> => {
    for (const said of await attack(api)) assert.match(said, /names no pod/);
  };

  before(async () => {
    if (control.skip) return;
    cluster = await AttackedCluster.install(control);
    tenant = await cluster.tenant("mallory");
    honest = await cluster.pod("honest");
    await cluster.openFence(honest);
    const epoch = await cluster.lead(honest);
    await eventuallySays(/^accepted$/, () =>
      cluster.patch(honest.api, document(honest.identity, `${epoch}.1`)),
    );
  });
  after(async () => {
    if (!control.skip) await cluster.close();
  });

  it("gets nothing by a token that is bound to no pod", async () => {
    const { token } = await tenant.createToken(
      { namespace: cluster.chart.validators, name: account },
      {},
      cluster.call,
    );
    await refused(cluster.bearer(token));
  });

  it("gets nothing by a token that is bound to a Secret", async () => {
    const { validators: namespace } = cluster.chart;
    const metadata = { namespace, name: "bound" };
    await tenant.create({ apiVersion: "v1", kind: "Secret", metadata }, cluster.call);
    const bound = ["--bound-object-kind=Secret", "--bound-object-name=bound", "-n", namespace];
    const token = await control.kubectl(["create", "token", account, ...bound]);
    await refused(cluster.bearer(token.trim()));
  });

  it("gets nothing by the token of a Secret", async () => {
    const { validators: namespace } = cluster.chart;
    const reference = { apiVersion: "v1", kind: "ServiceAccount", namespace, name: account };
    const {
      metadata: { uid = "" },
    } = await cluster.admin.get(reference, cluster.call);
    const token = await secretToken(control.directory, { namespace, secret: "old", account, uid });
    const named = {
      "kubernetes.io/service-account.name": account,
      "kubernetes.io/service-account.uid": uid,
    };
    const secret: KubeObject & { readonly type: string; readonly data: object } = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace, name: "old", annotations: named },
      type: "kubernetes.io/service-account-token",
      data: { token: Buffer.from(token).toString("base64") },
    };
    await tenant.create(secret, cluster.call);
    await refused(cluster.bearer(token));
  });

  it("gets nothing by impersonating a service account", async () => {
    await refused(cluster.impersonator(`system:serviceaccount:${cluster.chart.validators}:${account}`));
  });

  it("records no Event about another pod by any of them", async () => {
    const { validators: namespace } = cluster.chart;
    const { token } = await tenant.createToken({ namespace, name: account }, {}, cluster.call);
    const event: KubeObject & Readonly<Record<string, unknown>> = {
      apiVersion: "events.k8s.io/v1",
      kind: "Event",
      metadata: { namespace, name: "forged" },
      eventTime: "2026-01-01T00:00:00.000000Z",
      reportingController: "peer-discovery.stellar.org/agent",
      reportingInstance: "honest",
      action: "Test",
      reason: "Test",
      type: "Warning",
      note: "forged",
      regarding: { apiVersion: "v1", kind: "Pod", namespace, name: "honest" },
    };
    await eventuallySays(/names no pod/, () => outcome(cluster.bearer(token).create(event, cluster.call)));
  });

  it("does not block users, or service accounts that may delete the list and the Lease anyway", async () => {
    const { peers } = cluster.chart;
    await control.kubectl(["create", "serviceaccount", "gitops", "-n", peers]);
    const everything = ["--verb=get,list,update,patch,delete", "--resource=configmaps,leases", "-n", peers];
    await control.kubectl(["create", "role", "gitops", ...everything]);
    await control.kubectl([
      "create",
      "rolebinding",
      "gitops",
      "--role=gitops",
      `--serviceaccount=${peers}:gitops`,
      "-n",
      peers,
    ]);
    const gitops = cluster.impersonator(`system:serviceaccount:${peers}:gitops`);
    for (const api of [gitops, cluster.admin]) {
      assert.equal(await cluster.patch(api, { metadata: { labels: { team: "a" } } }), "accepted");
      assert.equal(await cluster.claim(api, { leaseDurationSeconds: 15 }), "accepted");
    }
  });
});
