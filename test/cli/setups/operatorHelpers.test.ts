import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type KubeObject, objectKey } from "../../../lib/kube/KubeObject.ts";
import { runInMemory } from "./runInMemory.ts";
import { readManifests, type Manifests, manifestsOf } from "./Manifests.ts";
import { operatorLabels } from "../../../testkit/cluster/workloads.ts";

/**
 * One validator with a read replica and both snapshot Jobs, as in Stellar-K8s (read_pool.rs, oci_snapshot.rs). A Job's
 * name has only the start of a long name, and the API server cuts `generateName` to 58 characters.
 */
function withHelpers(name: string): Manifests {
  const metadata = { namespace: "stellar", name };
  const spec = { nodeType: "Validator", network: "testnet" };
  const node = { apiVersion: "stellar.org/v1alpha1", kind: "StellarNode", metadata, spec };
  const own = operatorLabels(node);
  const pod = (podName: string, image: string, restartPolicy: string) =>
    ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...metadata, name: podName, labels: own },
      spec: { restartPolicy, containers: [{ name: "main", image }] },
    }) as KubeObject;
  const jobs = [`${name.slice(0, 40)}-snap-push-60123456`, `${name.slice(0, 48)}-snap-pull`].map((job) =>
    pod(`${`${job}-`.slice(0, 58)}x7k2p`, "crane", "OnFailure"),
  );
  const replica = pod(`${name}-read-0`, "stellar/stellar-core", "Always");
  const { objects, cores } = manifestsOf([
    ...readManifests("examples/namespace.yaml"),
    node,
    replica,
    ...jobs,
  ]);
  const withoutCore = new Set(jobs.map(objectKey));
  return { objects, cores: new Map([...cores].filter(([key]) => !withoutCore.has(key))) };
}

describe("the operator's read replicas and snapshot Jobs, which have a validator's labels", () => {
  for (const name of ["alpha", "a-validator-with-a-name-that-is-longer-than-a-jobs"])
    it(`are not listed, and check does not miss them: ${name}`, async () => {
      const { connections, said, status } = await runInMemory(withHelpers(name));
      assert.equal(said, "");
      assert.equal(status.list?.peers, 1);
      assert.deepEqual(connections, [`stellar/${name}-0 stellar/${name}-read-0`]);
      assert.deepEqual(
        status.agents.filter((agent) => agent.answers && agent.omission),
        [],
      );
    });
});
