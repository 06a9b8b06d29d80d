import assert from "node:assert/strict";
import { eventually } from "../../../testkit/time/eventually.ts";
import { clusterNames } from "./clusterSettings.ts";
import { ClusterValidators } from "./ClusterValidators.ts";
import { installChart } from "./installChart.ts";
import { hasDefinition, installDefinition, prepareNamespaces, removeRun } from "./prepareRun.ts";
import type { Run } from "./Run.ts";
import { labeledStatefulSet } from "./validatorObjects.ts";

const namespace = clusterNames.validators;
const three = ["alpha", "beta", "gamma"];

/** MutatingAdmissionPolicy is served from this version of Kubernetes. */
const firstWithPolicies = 36;

/**
 * A label on the namespace and one on the pods are enough: alpha is shaped like SDF's chart, the others are bare
 * StatefulSets, and none has a Service. Each injection mode starts from an empty cluster.
 */
export async function playTwoLabels(run: Run, fakeImage: string): Promise<void> {
  const { minor } = await run.cluster.get<{ readonly minor: string }>("/version");
  await playMode(run, fakeImage, "webhook");
  if (Number.parseInt(minor, 10) >= firstWithPolicies) await playMode(run, fakeImage, "policy");
  else run.report.say(`Policy injection is not tried: it needs Kubernetes 1.${firstWithPolicies}`);
}

async function playMode(
  { cluster, report, spreads }: Run,
  image: string,
  injection: "webhook" | "policy",
): Promise<void> {
  const fleet = new ClusterValidators(cluster, { image });
  const usesSource = (source: string): Promise<unknown> =>
    eventually(`each agent reports the source ${source}`, 60_000, async () => {
      const all = await Promise.all(three.map((name) => cluster.status(namespace, `${name}-0`)));
      return all.every(({ discovery }) => discovery.source === source);
    });
  const isUp = await report.step(`${injection}: pods with one label and no Service connect`, async (say) => {
    await removeRun(cluster);
    await prepareNamespaces(cluster);
    await installChart(cluster, { injection, networkPolicy: false });
    const start = performance.now();
    await cluster.apply(
      three.map((name) => labeledStatefulSet(namespace, name, image, name === "alpha" ? "chart" : "bare")),
    );
    for (const name of three) await fleet.renewed(name, undefined);
    say(spreads.add(`${injection}: three labeled pods are created`, await fleet.settle(three, start)));
    const services = await cluster.kubectl("get", "services", "-n", namespace, "-o", "name");
    assert.equal(services.trim(), "service/stellar-validators");
    if (await hasDefinition(cluster)) say("not tried without the CRD: the cluster has its own");
    else await usesSource("endpointslices");
    return undefined;
  });
  if (!isUp) return;
  await report.step(
    `${injection}: with the operator's CRD, they stay listed and connect after a restart`,
    async (say) => {
      await installDefinition(cluster);
      await usesSource("stellarnodes");
      await fleet.settle(three, performance.now());
      for (const name of ["alpha", "beta"]) {
        const [{ metadata }, start] = [await cluster.pod(namespace, `${name}-0`), performance.now()];
        await cluster.kubectl("delete", "pod", `${name}-0`, "-n", namespace, "--timeout=30s");
        await fleet.renewed(name, metadata.uid);
        say(spreads.add(`${injection}: ${name} restarts beside the CRD`, await fleet.settle(three, start)));
      }
      return undefined;
    },
  );
}
