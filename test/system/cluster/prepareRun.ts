import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { parse } from "yaml";
import { labels } from "../../../lib/contract/names.ts";
import { eventually } from "../../../testkit/time/eventually.ts";
import type { Cluster } from "./Cluster.ts";
import { clusterNames, type ClusterSettings } from "./clusterSettings.ts";
import { runCommand } from "../../../testkit/process/runCommand.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

const { registry, tag, nextTag } = clusterNames;

function imageName(program: string, version: string = tag): string {
  return `${registry}/stellar-peer-discovery/${program}:${version}`;
}

async function bundleCore(): Promise<void> {
  await build({
    entryPoints: [fileURLToPath(new URL("./core.ts", import.meta.url))],
    outdir: fileURLToPath(new URL("./dist", import.meta.url)),
    bundle: true,
    format: "esm",
    platform: "node",
    logLevel: "warning",
  });
}

/** Builds the images and loads them into the cluster. Resolves with the fake Core's image name. */
export async function buildImages(settings: ClusterSettings): Promise<string> {
  await bundleCore();
  const images = [
    [imageName("agent"), "Dockerfile.agent"],
    [imageName("agent", nextTag), "Dockerfile.agent"],
    [imageName("webhook"), "Dockerfile.webhook"],
    [imageName("fake-core"), "test/system/cluster/Dockerfile.core"],
  ] as const;
  for (const [name = "", file = ""] of images) {
    const args = ["-f", `${root}/${file}`, "-t", name, root];
    await runCommand([...settings.build, ...args], { timeout: 600_000 });
    await runCommand([...settings.load, name], { timeout: 300_000 });
  }
  return imageName("fake-core");
}

/** A namespace for the run. If injection is enabled, its pods must pass Pod Security `restricted`. */
export function namespaceObject(name: string, injected: boolean): object {
  const restricted = {
    [labels.injection]: "enabled",
    "pod-security.kubernetes.io/enforce": "restricted",
    "pod-security.kubernetes.io/enforce-version": "latest",
  };
  return {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name, labels: { [clusterNames.label]: "true", ...(injected ? restricted : {}) } },
  };
}

interface Named {
  readonly metadata: { readonly name: string };
}

interface WebhookConfigurations {
  readonly items: readonly (Named & { readonly webhooks?: readonly { readonly name: string }[] })[];
}

const definition = new URL("../../../testkit/api/control-plane/stellarnode-crd.yaml", import.meta.url);

/** Throws when the cluster has an installation already: its webhook would inject the run's pods, too. */
async function refuseInstalled(cluster: Cluster): Promise<void> {
  const path = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";
  const { items } = await cluster.get<WebhookConfigurations>(path);
  const ours = items.find(({ webhooks }) =>
    webhooks?.some(({ name }) => name === "inject.peer-discovery.stellar.org"),
  );
  if (ours) throw new Error(`the cluster has an installation already, ${ours.metadata.name}`);
}

/** True if the cluster has the StellarNode CRD. */
export async function hasDefinition(cluster: Cluster): Promise<boolean> {
  const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const { items } = await cluster.get<{ readonly items: readonly Named[] }>(path);
  return items.some(({ metadata }) => metadata.name === "stellarnodes.stellar.org");
}

/** Creates the StellarNode CRD, unless an operator has installed it. */
export async function installDefinition(cluster: Cluster): Promise<void> {
  if (await hasDefinition(cluster)) return;
  const crd = parse(await readFile(definition, "utf8")) as Named;
  await cluster.apply([{ ...crd, metadata: { ...crd.metadata, labels: { [clusterNames.label]: "true" } } }]);
  await eventually("StellarNodes are served", 30_000, () =>
    cluster.get("/apis/stellar.org/v1alpha1/stellarnodes"),
  );
}

/** Creates the CRD and the namespaces. */
export async function prepareRun(cluster: Cluster): Promise<void> {
  await refuseInstalled(cluster);
  await installDefinition(cluster);
  await prepareNamespaces(cluster);
}

export async function prepareNamespaces(cluster: Cluster): Promise<void> {
  await cluster.apply([
    namespaceObject(clusterNames.system, false),
    namespaceObject(clusterNames.validators, true),
    namespaceObject(clusterNames.cut, true),
  ]);
}

const { label, release, system } = clusterNames;

/** Deletes the objects of this run or an interrupted earlier run. Resolves with the namespaces that it found. */
export async function removeRun(cluster: Cluster): Promise<readonly string[]> {
  const uninstall = ["uninstall", release, "-n", system, "--ignore-not-found", "--wait", "--timeout=60s"];
  await cluster.helm(...uninstall);
  const namespaces = await cluster.kubectl("get", "namespaces", "-l", `${label}=true`, "-o", "name");
  await cluster.kubectl(
    "delete",
    "namespaces",
    "-l",
    `${label}=true`,
    "--ignore-not-found",
    "--timeout=100s",
  );
  // The provisioner creates these cluster-scoped bindings. They are not part of the release.
  const bindings = ["-l", `${labels.provisionedFor}=${system}`, "--ignore-not-found"];
  await cluster.kubectl("delete", "clusterrolebindings", ...bindings);
  const definitions = ["delete", "customresourcedefinitions", "-l", `${label}=true`, "--ignore-not-found"];
  await cluster.kubectl(...definitions);
  return namespaces.split("\n").filter((line) => line !== "");
}
