import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import type { V1Container, V1PodSpec, V1Service } from "@kubernetes/client-node";
import { parseAllDocuments } from "yaml";
import { parsePrivateNetwork, printPrivateNetwork } from "../../../testkit/fixtures/printPrivateNetwork.ts";
import type { ValidatorCore } from "./ValidatorCore.ts";

/** The validators of one StatefulSet. */
export interface ValidatorSet {
  readonly namespace: string;
  readonly name: string;
  /** Defaults to 4. */
  readonly replicas?: number;
}

/** One of the two networks that are drained side by side. */
export interface DrainedNetwork extends ValidatorSet {
  /** False: without the example's budget, readiness and `publishNotReadyAddresses`. */
  readonly isPrepared: boolean;
}

export const startSeconds = 40;

/** Core then answers the test on its pod's address, and asks no time server. */
export const testSettings = ["PUBLIC_HTTP_PORT=true", 'NTP_DRIFT_CHECK_SERVER=""'];

export function podsOf({ name, replicas = 4 }: ValidatorSet): readonly string[] {
  return Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`);
}

/** Adds lines to the configuration that a text of examples/private-network.ts holds. */
export function withSettings(text: string, settings: readonly string[]): string {
  assert.match(text, /^ *DATABASE=/m);
  return text.replace(/^( *)DATABASE=/m, `${settings.map((line) => `$1${line}\n`).join("")}$&`);
}

/** The example's container with the run's Core, which starts late. */
function withCore(
  { command = [], ...container }: V1Container,
  network: DrainedNetwork,
  core: ValidatorCore,
  delaySeconds: number,
): V1Container {
  if (core.configuration) {
    // A late Core catches up from its peers, so it needs neither DNS nor the next checkpoint.
    const script = withSettings(command.at(-1) ?? "", [...testSettings, "MAX_SLOTS_TO_REMEMBER=100"]);
    return {
      ...container,
      image: core.image,
      command: [...command.slice(0, -1), `sleep ${delaySeconds}\n${script}`],
    };
  }
  const env = [
    ...(container.env ?? []),
    { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
    { name: "NETWORK_PASSPHRASE", value: `the network of ${network.namespace}` },
    { name: "QUORUM", value: podsOf(network).join() },
    { name: "START_SECONDS", value: String(delaySeconds) },
    { name: "HTTP_HOST", value: "0.0.0.0" },
  ];
  return { ...container, image: core.image, env };
}

/** Core then makes up a key, and only follows the validators. */
function withoutSeed({ command = [], volumeMounts = [], ...container }: V1Container): V1Container {
  return {
    ...container,
    command: command.map((word) => word.replaceAll(/^NODE_(SEED|IS_VALIDATOR)=.*\n/gm, "")),
    volumeMounts: volumeMounts.filter(({ name }) => name !== "seeds"),
  };
}

function withScratchData({ volumes = [], ...rest }: V1PodSpec): V1PodSpec {
  return { ...rest, volumes: [...volumes, { name: "data", emptyDir: {} }] };
}

async function readPeerService({ name, namespace }: DrainedNetwork): Promise<V1Service> {
  const text = await readFile(new URL("../../../examples/node-drains.yaml", import.meta.url), "utf8");
  const renamed = text.replaceAll("node-drains", namespace).replaceAll("validator-0", `${name}-0`);
  return parseAllDocuments(renamed).at(-1)?.toJS() as V1Service;
}

interface DrainObjects {
  readonly validators: readonly object[];
  /** A Core without an agent, which knows no peer. */
  readonly peer: object;
}

/**
 * A new network from examples/private-network.ts and node-drains.yaml, without the history servers. A real Core keeps
 * its volume; the fake one needs none.
 */
export async function drainObjects(
  network: DrainedNetwork,
  core: ValidatorCore,
  delaySeconds = startSeconds,
): Promise<DrainObjects> {
  const { isPrepared, name, namespace } = network;
  const printed = await printPrivateNetwork(String(podsOf(network).length), namespace);
  const [, seeds, budget, , set] = parsePrivateNetwork(
    printed.replaceAll(/\bvalidator\b/g, name).replace(/\d+Gi\b/, "256Mi"),
  );
  const service = await readPeerService(network);
  const template = set.spec?.template;
  const container = template?.spec?.containers[0];
  assert.ok(set.spec && template?.spec && container);
  const peer = withScratchData(template.spec);
  peer.containers = [withCore(withoutSeed(container), network, core, 0)];
  template.spec.containers = [withCore(container, network, core, delaySeconds)];
  if (!core.configuration) {
    template.spec = withScratchData(template.spec);
    delete set.spec.volumeClaimTemplates;
  }
  if (!isPrepared) {
    delete template.metadata?.annotations;
    delete service.spec?.publishNotReadyAddresses;
  }
  return {
    validators: [seeds, service, set, ...(isPrepared ? [budget] : [])],
    peer: { apiVersion: "v1", kind: "Pod", metadata: { namespace, name: "peer" }, spec: peer },
  };
}
