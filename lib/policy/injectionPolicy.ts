import { annotations, labels } from "../contract/names.ts";
import { proxyNames } from "../inject/agentIdentity.ts";
import type { AgentOptions } from "../inject/agentOptions.ts";
import { buildPatch } from "../inject/buildPatch.ts";
import type { JsonPatchOperation } from "../inject/InjectionDecision.ts";
import type { InjectionSettings } from "../inject/injectionSettings.ts";
import type { Pod, RunAs } from "../inject/Pod.ts";
import { earlierImage, meshProxies } from "../inject/readiness.ts";
import type { ContainerResources } from "../inject/resources/planResources.ts";
import { annotated, isValidator } from "./annotationVariables.ts";
import { cautionValidations, type PolicyValidation } from "./cautionValidations.ts";
import { CelTemplate, type FieldConditions, type PolicyVariable, quote } from "./CelTemplate.ts";
import { decisionVariables, warningExpression } from "./decisionVariables.ts";
import { policySettings } from "./policySettings.ts";

/** The parts of admission policies' `spec` that are about pods. */
export interface InjectionPolicy {
  /** Shared by both policies. */
  readonly matchConditions: readonly { readonly name: string; readonly expression: string }[];
  readonly variables: readonly PolicyVariable[];
  /** For the MutatingAdmissionPolicy. */
  readonly mutations: readonly {
    readonly patchType: "JSONPatch";
    readonly jsonPatch: { readonly expression: string };
  }[];
  /** For the ValidatingAdmissionPolicy that warns: it sees the pod after the mutation. */
  readonly validations: readonly PolicyValidation[];
}

/** The parameter's key for the version in the pod's annotation. */
export const versionKey = "VERSION";

/** A pod that has everything on which the agent's fields depend. */
function samplePod(runAsGroup: number): Pod {
  return {
    metadata: { labels: {}, annotations: {} },
    spec: {
      containers: [{ name: "core", securityContext: { runAsGroup } }],
      initContainers: [],
      volumes: [],
      securityContext: { runAsUser: 0 },
    },
  };
}

function containerId(field: keyof RunAs): string {
  const hasId = `c.?securityContext.?${field}.orValue(0) > 0`;
  return `(size(variables.ownContainers) > 0 && variables.ownContainers.all(c, ${hasId}) ? string(variables.ownContainers[0].securityContext.${field}) : '')`;
}

/** The rules of `agentIdentity`. An id is empty if the agent names none. */
const identityVariables: readonly PolicyVariable[] = [
  {
    name: "ownContainers",
    expression: `object.spec.containers.filter(c, !(c.name in [${proxyNames.map(quote).join(", ")}]))`,
  },
  {
    name: "agentUser",
    expression:
      "object.spec.?securityContext.?runAsUser.orValue(-1) == 0 ? string(variables.runAsUser) : " +
      "object.spec.?securityContext.?runAsUser.hasValue() || object.spec.?shareProcessNamespace.orValue(false) || " +
      `object.spec.?hostPID.orValue(false) ? '' : ${containerId("runAsUser")}`,
  },
  {
    name: "agentGroup",
    expression: `object.spec.?securityContext.?runAsGroup.orValue(0) > 0 ? '' : ${containerId("runAsGroup")}`,
  },
];

const container = "Object.spec.containers";

const onPodNetwork = "!object.spec.?hostNetwork.orValue(false)";

const outsideMesh = `!variables.containers.exists(c, c.name in [${meshProxies.map(quote).join(", ")}])`;

const getsReadinessProbe =
  `variables.readiness == 'true' && (${annotated(annotations.readiness)}.hasValue() || ${isValidator}) && ` +
  `${outsideMesh} && !variables.image.matches(${quote(earlierImage)})`;

/** The conditions under which an agent gets these fields of the sample pod's agent. */
const conditions: FieldConditions = {
  [`${container}.restartPolicy`]: "variables.isNative",
  [`${container}.ports`]: onPodNetwork,
  [`${container}.env[STATIC_PEERS]`]: "variables.staticPeers != ''",
  [`${container}.env[STATIC_PEERS_FROM_CHART]`]: "variables.staticPeers != ''",
  [`${container}.resources`]: "size(variables.agentRequests) + size(variables.agentLimits) > 0",
  [`${container}.securityContext.runAsUser`]: "variables.agentUser != ''",
  [`${container}.securityContext.runAsGroup`]: "variables.agentGroup != ''",
  // OpenShift chooses one later, and some of its constraints refuse any other. Its namespaces have this annotation.
  [`${container}.securityContext.seccompProfile`]:
    "!('openshift.io/sa.scc.uid-range' in namespaceObject.metadata.?annotations.orValue({}))",
  [`${container}.livenessProbe`]: `${onPodNetwork} && ${outsideMesh}`,
  [`${container}.readinessProbe`]: getsReadinessProbe,
  [`${container}.env[READINESS_PROBE]`]: getsReadinessProbe,
};

/** The webhook's own patch of the sample pod, with placeholders for the settings. */
function samplePatch(template: CelTemplate): readonly JsonPatchOperation[] {
  const numbers = new Set(["coreHttpPort", "corePeerPort", "healthPort"]);
  const placeholders = Object.keys(policySettings).map((name) => {
    const expression = `variables.${name}`;
    return [name, numbers.has(name) ? template.number(expression) : template.text(expression)] as const;
  });
  const version = template.text(`params.?data[?${quote(versionKey)}].orValue('unknown')`);
  const runAsUser = template.number("variables.agentUser");
  const pod = samplePod(template.number("variables.agentGroup"));
  // The cast is safe: the patch only writes the settings out, so it accepts a placeholder for any of them.
  const candidate = template.text("variables.candidate");
  const settings = {
    ...Object.fromEntries(placeholders),
    candidate,
    runAsUser,
    version,
  } as unknown as AgentOptions & InjectionSettings;
  const resources = {
    requests: template.text("variables.agentRequests"),
    limits: template.text("variables.agentLimits"),
  };
  return buildPatch(pod, "native", settings, settings, resources as unknown as ContainerResources);
}

const operation = (path: string, value: string): string =>
  `JSONPatch{op: 'add', path: ${path}, value: ${value}}`;

function writeOperation({ path, value }: JsonPatchOperation, template: CelTemplate): string {
  if (path !== "/spec/initContainers/-") {
    const type = path.startsWith("/spec/volumes") ? "Object.spec.volumes" : "Object";
    return operation(quote(path), template.write(value, type));
  }
  const list = `variables.isNative ? ${quote(path)} : '/spec/containers/-'`;
  return operation(list, template.write(value, container, conditions));
}

/** A list or map must exist before the patch adds to it. */
const preparations = [
  ["object.metadata.?labels.hasValue()", "/metadata/labels", "Object.metadata.labels{}"],
  ["object.metadata.?annotations.hasValue()", "/metadata/annotations", "Object.metadata.annotations{}"],
  ["object.spec.?volumes.hasValue()", "/spec/volumes", "[]"],
  ["!variables.isNative || object.spec.?initContainers.hasValue()", "/spec/initContainers", "[]"],
].map(([present, path = "", empty = ""]) => `(${present} ? [] : [${operation(quote(path), empty)}])`);

/**
 * The webhook's injection as expressions for the API server (Kubernetes 1.36). The patch comes from the webhook's code.
 * The decision is written again in CEL, and a test compares both on the same pods. The parameter is a ConfigMap whose
 * keys are the webhook's environment variables.
 */
export function injectionPolicy(): InjectionPolicy {
  const template = new CelTemplate();
  const operations = samplePatch(template).map((one) => writeOperation(one, template));
  const label = `object.metadata.?labels[?${quote(labels.injection)}]`;
  return {
    matchConditions: [
      { name: "not-disabled", expression: `${label}.orValue('').lowerAscii() != 'disabled'` },
      {
        name: "validator-or-asked-for",
        expression: `${label}.hasValue() || object.metadata.?labels[?${quote(labels.nodeType)}].orValue('').lowerAscii() == 'validator'`,
      },
      {
        name: "not-a-mirror-pod",
        expression: "!object.metadata.?annotations[?'kubernetes.io/config.mirror'].hasValue()",
      },
    ],
    variables: [...decisionVariables(), ...identityVariables],
    mutations: [
      {
        patchType: "JSONPatch",
        jsonPatch: {
          expression: `variables.obstacle != '' ? [] : ${[...preparations, `[${operations.join(", ")}]`].join(" + ")}`,
        },
      },
    ],
    validations: [
      {
        expression: "variables.obstacle == 'already-injected'",
        messageExpression: warningExpression(),
      },
      ...cautionValidations,
    ],
  };
}
