import { readFile } from "node:fs/promises";
import type { V1Container, V1PodSpec, V1Service, V1StatefulSet } from "@kubernetes/client-node";
import { parseAllDocuments } from "yaml";
import { coreConfiguration, makeCoreIdentity } from "../../../testkit/core/real/coreConfiguration.ts";
import type { ValidatorCore } from "./ValidatorCore.ts";

/** One of the two networks that are drained side by side. */
export interface DrainedNetwork {
  readonly namespace: string;
  /** Of its StatefulSet. */
  readonly name: string;
  /** False: without the example's budget, readiness and `publishNotReadyAddresses`. */
  readonly isPrepared: boolean;
}

export const startSeconds = 40;

export function podsOf({ name }: DrainedNetwork): readonly string[] {
  return [0, 1, 2, 3].map((ordinal) => `${name}-${ordinal}`);
}

const example = new URL("../../../examples/node-drains.yaml", import.meta.url);

function passphraseOf({ namespace }: DrainedNetwork): string {
  return `the network of ${namespace}`;
}

/** The configurations of the four validators, and of a peer that only follows them. */
function configurations(network: DrainedNetwork): object {
  const quorum = podsOf(network).map(makeCoreIdentity);
  const shared = {
    quorum,
    passphrase: passphraseOf(network),
    httpPort: 11_626,
    peerPort: 11_625,
    publicHttp: true,
  };
  const files = [...quorum, makeCoreIdentity("peer")].map((identity) => {
    const text = coreConfiguration({ ...shared, identity, watcher: !quorum.includes(identity) });
    return [`${identity.name}.cfg`, text] as const;
  });
  const metadata = { namespace: network.namespace, name: "validator-configs" };
  return { apiVersion: "v1", kind: "Secret", metadata, stringData: Object.fromEntries(files) };
}

/** The example's pod with the run's Core, which starts late and serves its admin HTTP to the test. */
function withCore(
  { containers, ...rest }: V1PodSpec,
  network: DrainedNetwork,
  core: ValidatorCore,
  delaySeconds: number,
): V1PodSpec {
  const adapt = ({ command = [], ...container }: V1Container): V1Container => {
    if (core.configuration) {
      const script = `sleep ${delaySeconds}; ${command.at(-1)}`;
      return { ...container, image: core.image, command: [...command.slice(0, -1), script] };
    }
    const env = [
      ...(container.env ?? []),
      { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      { name: "NETWORK_PASSPHRASE", value: passphraseOf(network) },
      { name: "QUORUM", value: podsOf(network).join() },
      { name: "START_SECONDS", value: String(delaySeconds) },
      { name: "HTTP_HOST", value: "0.0.0.0" },
    ];
    return { ...container, image: core.image, env };
  };
  return { ...rest, containers: containers.map(adapt) };
}

function withScratchData({ volumes = [], ...rest }: V1PodSpec): V1PodSpec {
  return { ...rest, volumes: [...volumes, { name: "data", emptyDir: {} }] };
}

interface DrainObjects {
  readonly validators: readonly object[];
  /** A Core without an agent, which knows no peer. */
  readonly peer: object;
}

/** The objects of examples/node-drains.yaml for one network. A real Core keeps its volume; the fake one needs none. */
export async function drainObjects(
  network: DrainedNetwork,
  core: ValidatorCore,
  delaySeconds = startSeconds,
): Promise<DrainObjects> {
  const { isPrepared, name, namespace } = network;
  const text = (await readFile(example, "utf8"))
    .replaceAll("namespace: node-drains", `namespace: ${namespace}`)
    .replaceAll(/(name: )validator(-0|$)/gm, `$1${name}$2`)
    .replace("100Gi", "256Mi");
  const [, budget, service, set] = parseAllDocuments(text).map((one) => one.toJS() as unknown) as [
    unknown,
    object,
    V1Service,
    V1StatefulSet,
  ];
  const template = set.spec?.template;
  if (!set.spec || !template?.spec) throw new Error("the example's last object is no StatefulSet");
  const peer = withScratchData(withCore(template.spec, network, core, 0));
  template.spec = withCore(template.spec, network, core, delaySeconds);
  if (!core.configuration) {
    template.spec = withScratchData(template.spec);
    delete set.spec.volumeClaimTemplates;
  }
  if (!isPrepared) {
    delete template.metadata?.annotations;
    delete service.spec?.publishNotReadyAddresses;
  }
  return {
    validators: [configurations(network), service, set, ...(isPrepared ? [budget] : [])],
    peer: { apiVersion: "v1", kind: "Pod", metadata: { namespace, name: "peer" }, spec: peer },
  };
}
