import { annotations, labels, names } from "../contract/names.ts";
import { healthPortAdvice } from "../inject/cautions.ts";
import { type SkipReason, skipReasons } from "../inject/InjectionDecision.ts";
import { type InjectionSettings, parseInjectionSettings } from "../inject/injectionSettings.ts";
import { defaultLimits } from "../inject/resources/resourceCandidates.ts";
import {
  amountAnnotations,
  annotated,
  annotationVariables,
  corePortVariables,
  invalidAnnotations,
  isValidator,
  keepsLimit,
} from "./annotationVariables.ts";
import { type PolicyVariable, quote } from "./CelTemplate.ts";
import { policySettings } from "./policySettings.ts";

function larger(a: string, b: string): string {
  return `(quantity(${a}).compareTo(quantity(${b})) >= 0 ? ${a} : ${b})`;
}

/** A key that the parameter lacks gets the webhook's default, so that a parameter of another version works. */
function defaults(): Readonly<Record<string, unknown>> {
  const { settings } = parseInjectionSettings({}, "");
  return { ...(settings satisfies InjectionSettings), ...settings.resources };
}

/** The settings as strings, overridden by the pod's annotations and declared ports. */
function settingVariables(): readonly PolicyVariable[] {
  const given = defaults();
  const parameter = (name: string, key: string): string =>
    name === "image"
      ? `params.data[${quote(key)}]`
      : `params.?data[?${quote(key)}].orValue(${quote(String(given[name]))})`;
  const { coreHttpPort, corePeerPort, ...others } = policySettings;
  return [
    ...Object.entries(others).map(([name, { key, annotation }]) => {
      const setting = parameter(name, key);
      return { name, expression: annotation ? `${annotated(annotation)}.orValue(${setting})` : setting };
    }),
    { name: "memoryLimitSetting", expression: parameter("memoryLimit", others.memoryLimit.key) },
    ...corePortVariables(
      parameter("coreHttpPort", coreHttpPort.key),
      parameter("corePeerPort", corePeerPort.key),
    ),
  ];
}

/** Comes only from the pod; there is no setting for it. */
const candidate: PolicyVariable = {
  name: "candidate",
  expression: `${annotated(annotations.candidate)}.orValue(${isValidator} ? 'true' : 'auto')`,
};

const allContainers: PolicyVariable = {
  name: "containers",
  expression: "object.spec.containers + object.spec.?initContainers.orValue([])",
};

/** The pod's QoS class by Kubernetes's rules, over all containers; `requests` have been filled from `limits` by now. */
const quality: readonly PolicyVariable[] = [
  {
    name: "amounts",
    expression:
      "variables.containers.map(c, ['cpu', 'memory'].map(r, [" +
      "quantity(string(c.?resources.?requests[?r].orValue('0'))), " +
      "quantity(string(c.?resources.?limits[?r].orValue('0')))]))",
  },
  {
    name: "quality",
    expression:
      "variables.amounts.all(c, c.all(a, a.all(q, q.compareTo(quantity('0')) == 0))) ? 'BestEffort' : " +
      "variables.amounts.all(c, c.all(a, a[0].compareTo(quantity('0')) != 0 && a[0].compareTo(a[1]) == 0)) ? 'Guaranteed' : 'Burstable'",
  },
];

/** A text such as `cpu=10m,memory=64Mi` as a map. */
const readAmounts = (text: string): string =>
  `(${text} == '' ? {} : ${text}.split(',').transformMapEntry(i, entry, {entry.split('=')[0]: entry.split('=')[1]}))`;

/**
 * The agent's requests and limits. In a namespace with LimitRanges, the provisioner has computed them for each kind of
 * pod. Elsewhere they follow `combineResources`.
 */
const resources: readonly PolicyVariable[] = [
  {
    name: "hasCpuLimit",
    expression: "variables.containers.all(c, c.?resources.?limits[?'cpu'].hasValue())",
  },
  {
    name: "folded",
    expression:
      "params.?data[?(request.namespace + '.' + (variables.quality == 'Burstable' && variables.hasCpuLimit ? " +
      "'Limited' : variables.quality))].orValue('')",
  },
  {
    name: "keptMemoryLimit",
    expression: `${keepsLimit("variables.memoryLimitSetting", "memory")} ? variables.memoryLimitSetting : ${larger(quote(defaultLimits.memory), "variables.memoryRequest")}`,
  },
  {
    name: "keptCpuLimit",
    expression: `${keepsLimit("variables.cpuLimit", "cpu")} ? variables.cpuLimit : ${quote(defaultLimits.cpu)}`,
  },
  {
    name: "agentMemoryLimit",
    expression: `${annotated(annotations.agentMemoryLimit)}.hasValue() && ${keepsLimit("variables.memoryLimit", "memory")} ? variables.memoryLimit : ${larger(
      "variables.keptMemoryLimit",
      `${annotated(annotations.agentMemoryRequest)}.orValue('0')`,
    )}`,
  },
  {
    name: "agentMemoryRequest",
    expression: `variables.quality == 'Guaranteed' || ${larger("variables.memoryRequest", "variables.agentMemoryLimit")} == variables.memoryRequest ? variables.agentMemoryLimit : variables.memoryRequest`,
  },
  {
    name: "agentCpuLimit",
    expression: `variables.quality == 'Guaranteed' && ${annotated(annotations.agentCpuRequest)}.hasValue() ? variables.cpuRequest : ${larger("variables.keptCpuLimit", "variables.cpuRequest")}`,
  },
  {
    name: "neededRequests",
    expression:
      "variables.sharesPodResources ? {} : " +
      `variables.folded != '' ? ${readAmounts("variables.folded.split(';')[0]")} : ` +
      "variables.quality == 'BestEffort' ? {} : " +
      "{'cpu': variables.quality == 'Guaranteed' ? variables.agentCpuLimit : variables.cpuRequest, " +
      "'memory': variables.agentMemoryRequest}",
  },
  {
    name: "neededLimits",
    expression:
      "variables.sharesPodResources ? {} : " +
      `variables.folded != '' ? ${readAmounts("variables.folded.split(';')[1]")} : ` +
      "variables.quality == 'BestEffort' ? {} : " +
      "{?'cpu': variables.hasCpuLimit ? optional.of(variables.agentCpuLimit) : optional.none(), " +
      "'memory': variables.agentMemoryLimit}",
  },
  {
    name: "sidecars",
    expression: "object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') == 'Always')",
  },
  {
    name: "initContainers",
    expression: "object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') != 'Always')",
  },
];

/** The amounts `of` (side and resource) of these containers. */
const amountsOf = (containers: string): string =>
  `${containers}.map(c, quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())`;

/**
 * Whether the pod with its agent stays within a bound in the parameter, such as requests.cpu=500m. If the pod alone
 * exceeds it, only the agent has to fit: either the server refuses the pod anyway, or the bound still counts the pod's
 * predecessor. An init container counts together with all sidecars, even with those that start after it. Half a
 * thousandth makes up for inexact sums.
 */
function staysWithin(
  key: string,
  overhead: "counts" | "is free",
  amounts: "needed" | "wanted" = "needed",
): string {
  const own = "quantity(string(object.spec.?overhead[?of[1]].orValue('0'))).asApproximateFloat()";
  const agent = `quantity((of[0] == 'limits' ? variables.${amounts}Limits : variables.${amounts}Requests)[?of[1]].orValue('0')).asApproximateFloat()`;
  const fits = (amount: string): string =>
    `${amount} <= quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005`;
  const podWith = (more: string): string => fits(`sums[0] + [sums[1]${more}, sums[2]].max()`);
  const sums = [
    `${overhead === "counts" ? `${own} + ` : ""}${amountsOf("variables.sidecars")}.sum()`,
    `${amountsOf("object.spec.containers")}.sum()`,
    `([0.0] + ${amountsOf("variables.initContainers")}).max()`,
  ];
  return (
    `size(variables.${amounts}Requests) + size(variables.${amounts}Limits) == 0 || ` +
    `params.?data[?(request.namespace + '.${key}')].orValue('').split(',').all(entry, entry == '' || ` +
    `[entry.split('=')[0].split('.')].all(of, [[${sums.join(", ")}]].all(sums, ` +
    `${podWith(` + ${agent}`)} || !(${podWith("")}) && ${fits(agent)})))`
  );
}

const storage = "'ephemeral-storage'";

const withStorage = (amounts: string, amount: string): string =>
  `(${amounts}.filter(name, name != ${storage}) + [${storage}]).transformMapEntry(i, name, {string(name): string(${amounts}[?name].orValue(${amount}))})`;

/** Adds ephemeral storage as `planResources` does: if all other containers limit theirs, and the namespace has room. */
const storageResources: readonly PolicyVariable[] = [
  {
    name: "wantedRequests",
    expression: withStorage(
      "variables.neededRequests",
      "quantity(variables.storageRequest).isGreaterThan(quantity(variables.storageLimit)) ? variables.storageLimit : variables.storageRequest",
    ),
  },
  {
    name: "wantedLimits",
    expression: withStorage(
      "variables.neededLimits",
      larger("variables.storageLimit", `variables.wantedRequests[${storage}]`),
    ),
  },
  {
    name: "getsStorage",
    expression:
      `object.spec.containers.all(c, c.?resources.?limits[?${storage}].hasValue()) && ` +
      `(${staysWithin("largest", "is free", "wanted")}) && (${staysWithin("room", "counts", "wanted")})`,
  },
  {
    name: "agentRequests",
    expression: "variables.getsStorage ? variables.wantedRequests : variables.neededRequests",
  },
  {
    name: "agentLimits",
    expression: "variables.getsStorage ? variables.wantedLimits : variables.neededLimits",
  },
];

const isNamed = `variables.containers.exists(c, c.name == ${quote(names.container)})`;

const injectionLabel = `variables.labels[?${quote(labels.injection)}].orValue('enabled').lowerAscii()`;

/** The reasons why a pod gets no agent, in the webhook's order. The first match wins. */
const obstacles: readonly (readonly [SkipReason, string])[] = [
  ["already-injected", `variables.labels[?${quote(labels.injected)}].orValue('') == 'true' && ${isNamed}`],
  ["invalid-label", `${injectionLabel} != 'enabled'`],
  [
    "windows-pod",
    "object.spec.?os.?name.orValue('') == 'windows' || ['kubernetes.io/os', 'beta.kubernetes.io/os'].exists(name, " +
      "object.spec.?nodeSelector[?name].orValue('') == 'windows')",
  ],
  ["container-name-taken", isNamed],
  [
    "volume-name-taken",
    `object.spec.?volumes.orValue([]).exists(v, v.name in [${quote(names.peersVolume)}, ${quote(names.tokenVolume)}])`,
  ],
  ["invalid-annotation", "size(variables.invalidAnnotations) > 0"],
  [
    "health-port-taken",
    "variables.containers.exists(c, (c.?restartPolicy.orValue('') == 'Always' || object.spec.containers.exists(o, " +
      "o.name == c.name)) && c.?ports.orValue([]).exists(p, string(p.containerPort) == variables.healthPort && " +
      "p.?protocol.orValue('TCP') == 'TCP'))",
  ],
  [
    "annotations-full",
    `variables.annotations.map(name, size(bytes(name)) + size(bytes(variables.annotations[name]))).sum() > ${256 * 1024 - 100}`,
  ],
  [
    // Only a ResourceTrial could check an annotation's amounts against the LimitRange.
    "limit-range",
    `variables.folded == 'none' || variables.folded != '' && (variables.sharesPodResources || [${amountAnnotations.map(([name]) => quote(name)).join(", ")}].exists(name, name in variables.given))`,
  ],
  [
    // Only a ResourceTrial could find resources for the agent that preserve the pod's derived limit.
    "pod-resources",
    "variables.sharesPodResources && ['cpu', 'memory'].exists(r, !object.spec.resources.?limits[?r].hasValue() && " +
      "variables.containers.all(c, c.?resources.?limits[?r].hasValue()))",
  ],
  ["limit-range", `!(${staysWithin("largest", "is free")})`],
  ["resource-quota", `!(${staysWithin("room", "counts")})`],
];

/** Everything that the policy's expressions read: `variables.obstacle` is empty where the pod gets an agent. */
export function decisionVariables(): readonly PolicyVariable[] {
  const chain = obstacles.map(([reason, condition]) => `(${condition}) ? ${quote(reason)} : `).join("");
  return [
    { name: "labels", expression: "object.metadata.?labels.orValue({})" },
    { name: "annotations", expression: "object.metadata.?annotations.orValue({})" },
    allContainers,
    ...annotationVariables,
    ...settingVariables(),
    candidate,
    { name: "invalidAnnotations", expression: invalidAnnotations() },
    {
      name: "sharesPodResources",
      expression:
        "['requests', 'limits'].exists(side, object.spec.?resources[?side].orValue({}).exists(name, " +
        "name in ['cpu', 'memory'] || name.startsWith('hugepages-')))",
    },
    ...quality,
    ...resources,
    ...storageResources,
    { name: "obstacle", expression: `${chain}''` },
    {
      name: "isNative",
      expression:
        "variables.sidecarMode == 'auto' ? object.spec.?restartPolicy.orValue('Always') != 'Always' : " +
        "variables.sidecarMode == 'native'",
    },
  ];
}

/** The warning for a pod that should have an agent and has none; `variables.obstacle` says why. */
export function warningExpression(): string {
  const reasons = [...new Set(obstacles.map(([reason]) => reason))];
  const texts = reasons.map((reason) => `${quote(reason)}: ${quote(skipReasons[reason])}`);
  // A pod with pod-level resources was skipped for a missing limit, which the API server has filled in since.
  const unknown = `variables.sharesPodResources ? ${quote(skipReasons["pod-resources"])} : 'no injection policy was in effect'`;
  return [
    `(variables.obstacle == '' ? (${unknown}) : {${texts.join(", ")}}[variables.obstacle])`,
    "(variables.obstacle == 'invalid-annotation' ? ' (' + variables.invalidAnnotations.join('; ') + ')' : '')",
    `(variables.obstacle == 'invalid-label' ? ${quote(` (${labels.injection})`)} : '')`,
    `(variables.obstacle == 'health-port-taken' ? ${quote(`; ${healthPortAdvice}`)} : '')`,
    "': the pod starts without a peer agent'",
  ].join(" + ");
}
