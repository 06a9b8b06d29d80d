import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { before, describe, it } from "node:test";
import { parse, parseAllDocuments } from "yaml";
import type { KubeObject } from "../../../lib/kube/KubeObject.ts";
import { parsePrivateNetwork, printPrivateNetwork } from "../../../testkit/fixtures/printPrivateNetwork.ts";
import { mistakesIn, wrongSettingsOf } from "./mistakes.ts";
import { type Outcome, runInMemory } from "./runInMemory.ts";
import { type CoreFacts, readManifests, manifestsOf, withCores } from "./Manifests.ts";
import { podsOf } from "../../../testkit/cluster/workloads.ts";

/** A validator of testnet that is set up correctly, so that an example with one Core has a peer to lose. */
const partner = parseAllDocuments(`
{ apiVersion: v1, kind: Namespace, metadata: { name: partner, labels: { peer-discovery.stellar.org/injection: enabled } } }
---
apiVersion: v1
kind: Pod
metadata: { name: partner, namespace: partner, labels: { stellar.org/node-type: Validator } }
spec: { containers: [{ name: core, image: stellar/stellar-core }] }
`).map((document) => document.toJS() as KubeObject);

/** What external-addresses.yaml leaves to its reader: beta's load balancer, and where both addresses lead. */
const balancer = parse(`
apiVersion: v1
kind: Service
metadata: { name: beta-external, namespace: external-addresses }
spec:
  type: LoadBalancer
  selector: { app.kubernetes.io/instance: beta }
  ports: [{ name: peer, port: 31625, targetPort: 11625 }]
status: { loadBalancer: { ingress: [{ ip: 203.0.113.11 }] } }
`) as KubeObject;

const fronts: Readonly<Record<string, Partial<CoreFacts>>> = {
  "external-addresses/alpha-0": { front: "203.0.113.10:21625" },
  "external-addresses/beta-0": { front: "203.0.113.11:31625" },
};

/** An example shows this object because it does not work. */
function isWorking({ metadata }: KubeObject): boolean {
  return metadata.name !== "mistaken";
}

/** Without its label, a Job looks like any that runs Core for a moment, as for a catchup. `check` reports none of those. */
function unlabeledJob(title: string): string | undefined {
  return /^Job (\S+): .*node-type is removed$/.exec(title)?.[1];
}

/** It repeats a validator of the trial. */
const left = new Set(["trial-fourth-validator.yaml"]);

const [stellar] = readManifests("examples/namespace.yaml");

for (const file of readdirSync(new URL("../../../examples", import.meta.url))) {
  const isScript = file === "private-network.ts";
  if (!(isScript || file.endsWith(".yaml")) || left.has(file)) continue;
  const own: readonly KubeObject[] = isScript
    ? parsePrivateNetwork(await printPrivateNetwork("4"))
    : readManifests(`examples/${file}`).filter(isWorking);
  if (own.flatMap(podsOf).length === 0) continue;
  const namespaces = new Set(
    own.map(({ kind, metadata }) => (kind === "Namespace" ? undefined : metadata.namespace)),
  );
  const missing = [...namespaces].filter(
    (name) => name && !own.some((one) => one.kind === "Namespace" && one.metadata.name === name),
  );
  const objects = [
    ...missing.map((name) => ({ ...stellar, metadata: { ...stellar?.metadata, name } }) as KubeObject),
    ...own,
    ...(namespaces.has(balancer.metadata.namespace) ? [balancer] : []),
  ];
  const working = withCores(manifestsOf([...partner, ...objects]), (pod) => fronts[pod] ?? {});

  describe(`examples/${file}`, () => {
    let expected: Outcome;
    before(async () => void (expected = await runInMemory(working)));

    it("connects as it is, and check finds nothing wrong", () => {
      assert.notDeepEqual(expected.connections, []);
      assert.equal(expected.said, "");
      assert.equal(expected.status.verdict, "well");
    });

    for (const { title, manifests, cause } of [...mistakesIn(working, objects), ...wrongSettingsOf(working)])
      it(`still connects, or check names the cause, if ${title}`, async () => {
        const { connections, said, status } = await runInMemory(manifests);
        const job = unlabeledJob(title);
        const lost = expected.connections.filter(
          (pair) => !connections.includes(pair) && !(job && pair.includes(`/${job}-`)),
        );
        if (lost.length === 0) return;
        assert.equal(status.verdict, "wrong", `check is silent about ${lost.join(", ")}`);
        assert.match(said, cause);
      });
  });
}
