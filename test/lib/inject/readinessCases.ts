import { annotations, labels } from "../../../lib/contract/names.ts";

const core = { name: "core", image: "core" };

/** A validator with these changes. `own` are its annotations. */
export function readinessPod({
  own = {},
  marks = { [labels.nodeType]: "Validator" },
  spec = {},
}: { own?: object; marks?: object; spec?: object } = {}) {
  const metadata = { name: "v-0", labels: marks, annotations: own };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [core], ...spec } };
}

const asks = { [annotations.readiness]: "true" };
const watcher = { [labels.injection]: "enabled" };
const pinned = (image: string) => ({ own: { [annotations.agentImage]: image } });

const rows: [title: string, setting: boolean, pod: Parameters<typeof readinessPod>[0], isProbed: boolean][] =
  [
    ["a validator has no probe by default", false, {}, false],
    ["the setting gives a validator the probe", true, {}, true],
    ["the annotation turns it on", false, { own: asks }, true],
    ["the annotation turns it off", true, { own: { [annotations.readiness]: " False" } }, false],
    ["the setting leaves a watcher alone", true, { marks: watcher }, false],
    ["a watcher may ask for it", false, { marks: watcher, own: asks }, true],
    ["a native sidecar gets it", true, { spec: { restartPolicy: "Never" } }, true],
    ["a pod on its node's network gets it", true, { spec: { hostNetwork: true } }, true],
    [
      "a mesh's proxy rules it out",
      true,
      { spec: { containers: [core, { ...core, name: "istio-proxy" }] } },
      false,
    ],
    ["an agent of 0.3.1 gets none", true, pinned("r.example:5000/agent:0.3.1"), false],
    [
      "an earlier tag with a digest gets none",
      true,
      pinned(`agent:v0.2.0-1@sha256:${"a".repeat(64)}`),
      false,
    ],
    ["an agent of 0.30.0 gets it", true, pinned("agent:0.30.0"), true],
  ];

/** Which pods get the readiness probe, in the webhook and in the policy. `setting` is the chart's value. */
export const readinessCases = rows.map(([title, setting, pod, isProbed]) => ({
  title,
  setting,
  pod: readinessPod(pod),
  isProbed,
}));
